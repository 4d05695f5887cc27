package flagsmesh.internal.engine;

import java.util.Map;

/** Ends an evaluation at a part that is invalid, or that only a node can evaluate. It has no stack trace. */
final class Interruption extends RuntimeException {
    private static final long serialVersionUID = 1;

    final boolean needsNode;

    Interruption(String message, boolean needsNode) {
        super(message, null, false, false);
        this.needsNode = needsNode;
    }

    /** Replaces a part of a flag. Contexts that do not reach the part are unaffected. */
    <T> T raise(Map<?, ?> context, Memo memo) {
        throw this;
    }
}
