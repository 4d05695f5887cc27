package flagsmesh;

import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** The connections and threads of a client. */
final class Session {
    private static final long RESTART_MS = 1_000;

    private interface Step {
        void run() throws InterruptedException;
    }

    final Nodes nodes;
    final Follower follower;
    final Reporter reporter;
    final RemoteEvaluator remote;
    private final Settings settings;
    private final Notifier notifier;
    private final Threads threads = new Threads();

    Session(Settings settings, Store store) {
        this.settings = settings;
        notifier = store.notifier;
        var transport = new Transport(settings, threads);
        nodes = new Nodes(settings);
        follower = new Follower(settings, store, transport, nodes);
        reporter = new Reporter(transport, nodes, store.tallies);
        remote = new RemoteEvaluator(transport, nodes, store.tallies, settings.remoteTimeoutMs());
    }

    void start(long timeoutMs) {
        refresh();
        if (settings.serverless()) return;
        notifier.hasThread = true;
        supervise(notifier::step, failure -> Log.warn("cannot call listeners", failure.getCause()));
        supervise(() -> follower.step(threads.executor::isShutdown), follower::fail);
        supervise(() -> reporter.step(settings.reportIntervalMs()), reporter::fail);
        try {
            if (!follower.settled.await(timeoutMs, TimeUnit.MILLISECONDS) && timeoutMs > 0) {
                Log.warn("no node has sent the flags yet", settings.urls());
            }
        } catch (InterruptedException interrupt) {
            Thread.currentThread().interrupt();
        }
    }

    void refresh() {
        if (settings.serverless()) follower.refresh();
    }

    NodeException error() {
        return Stream.of(follower.error, remote.error, reporter.error)
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    void close() {
        // A program that ends after an interrupt must still send its reports.
        boolean wasInterrupted = Thread.interrupted();
        NodeException failure = reporter.flush();
        if (failure != null) Log.warn("dropped the last reports", failure.getMessage());
        follower.cache.save();
        if (!settings.serverless()) follower.sayGoodbye();
        threads.end();
        if (wasInterrupted) Thread.currentThread().interrupt();
    }

    /** Repeats a step until the client closes, whatever it throws. */
    private void supervise(Step step, Consumer<NodeException> onFailure) {
        threads.executor.execute(() -> {
            Throwable failure = null;
            while (!threads.executor.isShutdown()) {
                try {
                    Throwable last = failure;
                    failure = null;
                    if (last == null) step.run();
                    else recover(last, onFailure);
                } catch (Throwable error) {
                    // On a full heap, even logging throws, so all handling happens inside the try block.
                    failure = error;
                }
            }
        });
    }

    private void recover(Throwable failure, Consumer<NodeException> onFailure) throws InterruptedException {
        if (failure instanceof InterruptedException) return;
        try {
            onFailure.accept(NodeException.of(nodes.current, failure));
        } finally {
            Thread.sleep(RESTART_MS);
        }
    }
}
