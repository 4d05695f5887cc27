package flagsmesh;

import java.util.ArrayDeque;
import java.util.Queue;

/** Calls listeners one at a time on their own thread, so that a blocked one cannot hold up changes. */
final class Notifier {
    private static final long PATIENCE_MS = 2_000;

    private final Queue<Listeners<?>> due = new ArrayDeque<>();
    private boolean isBusy;
    /** False in a serverless client, whose listeners run during {@code refresh}. */
    volatile boolean hasThread;

    volatile String warning;

    /** Gives the listeners time to finish before the next change, unless they are already behind. */
    synchronized void submit(Listeners<?> listeners) {
        if (!due.contains(listeners)) due.add(listeners);
        isBusy = true;
        notifyAll();
        long deadlineMs = Threads.nowMs() + PATIENCE_MS;
        try {
            while (isBusy && warning == null) {
                long remainingMs = deadlineMs - Threads.nowMs();
                if (remainingMs > 0) {
                    wait(remainingMs);
                } else {
                    warning = "A listener is blocked. Flags stay current, but other listeners have to wait.";
                    Log.warn("a listener is blocked", "still running after " + PATIENCE_MS + " ms");
                }
            }
        } catch (InterruptedException interrupt) {
            Thread.currentThread().interrupt();
        }
    }

    void step() throws InterruptedException {
        next().deliver();
    }

    private synchronized Listeners<?> next() throws InterruptedException {
        while (due.isEmpty()) {
            isBusy = false;
            warning = null;
            notifyAll();
            wait();
        }
        return due.remove();
    }
}
