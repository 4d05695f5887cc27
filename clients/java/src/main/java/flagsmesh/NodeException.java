package flagsmesh;

import java.io.IOException;

/** A node is unreachable, or has rejected a request. */
public final class NodeException extends IOException {
    private static final long serialVersionUID = 1;

    private final int status;
    final long retryAfterMs;

    NodeException(String message, int status, long retryAfterMs) {
        super(message);
        this.status = status;
        this.retryAfterMs = retryAfterMs;
    }

    static NodeException of(String node, Throwable cause) {
        if (cause instanceof NodeException known) return known;
        var error = new NodeException("Cannot use " + node + ": " + cause, 0, 0);
        error.initCause(cause);
        return error;
    }

    /** Returns the HTTP status, or 0 without a response. */
    public int status() {
        return status;
    }

    /** True if only another API key helps. */
    public boolean isRefusedKey() {
        return status == 401 || status == 403;
    }

    /** True if a repetition of the request would fail too. */
    boolean isRefusedContent() {
        return status == 400 || status == 413 || status == 422;
    }
}
