package flagsmesh;

import java.net.http.HttpClient;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** The threads of one client. */
final class Threads {
    private static final long END_MS = 2_000;
    private static final long START_NANOS = System.nanoTime();

    /** An HttpClient is useless once its thread has died, as it does after an interrupt or on a full heap. */
    record Http(HttpClient client, List<Thread> selectors) {
        boolean isAlive() {
            return selectors.stream().allMatch(Thread::isAlive);
        }
    }

    @SuppressWarnings("PMD.AvoidThreadGroup") // See `build`.
    private final ThreadGroup group = new ThreadGroup("flags-mesh");

    private final Set<Thread> own = Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));
    final ExecutorService executor = Executors.newCachedThreadPool(task -> {
        var thread = new Thread(group, task, "flags-mesh");
        thread.setDaemon(true);
        own.add(thread);
        return thread;
    });

    /** Returns monotonic milliseconds above 0. */
    static long nowMs() {
        return (System.nanoTime() - START_NANOS) / 1_000_000 + 1;
    }

    /**
     * Call it on the executor. Java 17 cannot close an HttpClient, but its thread joins the group of its creator, and
     * exits when interrupted.
     */
    Http build(HttpClient.Builder builder) {
        List<Thread> earlier = selectors();
        HttpClient client = builder.executor(executor).build();
        var started =
                selectors().stream().filter(thread -> !earlier.contains(thread)).toList();
        own.addAll(started);
        if (executor.isShutdown()) started.forEach(Thread::interrupt);
        return new Http(client, started);
    }

    /** The group also contains the threads that the application's listeners have started. */
    private List<Thread> selectors() {
        var members = new Thread[2 * group.activeCount()];
        return Arrays.stream(members, 0, group.enumerate(members))
                .filter(thread -> thread.getName().endsWith("SelectorManager"))
                .toList();
    }

    void end() {
        executor.shutdown();
        var others = new ArrayList<>(own);
        others.remove(Thread.currentThread());
        others.forEach(Thread::interrupt);
        try {
            for (Thread thread : others) thread.join(END_MS);
        } catch (InterruptedException interrupt) {
            Thread.currentThread().interrupt();
        }
    }
}
