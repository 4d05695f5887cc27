package flagsmesh;

import java.util.List;

/**
 * The condition of a client, with its reasons. Components without a value are null.
 *
 * @param state the condition
 * @param root the version of the flags
 * @param node the node that the client uses
 * @param error the current failure, such as a rejected key
 * @param warning a probable mistake, such as an environment that no flag has
 * @param remoteFlags the flags for which some evaluations wait for a node
 */
public record Status(
        State state, String root, String node, NodeException error, String warning, List<String> remoteFlags) {}
