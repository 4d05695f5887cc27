package flagsmesh;

/** The condition of a client. */
public enum State {
    /** Evaluations return their fallbacks. */
    STARTING,
    /** The client follows a node. */
    READY,
    /** Evaluations use flags that can be outdated. */
    STALE,
    /** Evaluations use the last flags. */
    CLOSED
}
