package flagsmesh;

import java.net.http.HttpClient;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** The threads of one client. */
final class Threads {
    private static final long END_MS = 2_000;
    private static final long START_NANOS = System.nanoTime();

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

    /** Java 17 cannot close an HttpClient. Its thread joins the group of its creator, and ends at an interrupt. */
    HttpClient build(HttpClient.Builder builder) {
        HttpClient client = CompletableFuture.supplyAsync(builder.executor(executor)::build, executor)
                .join();
        // Later members of the group can be threads that listeners of the application have started.
        var members = new Thread[2 * group.activeCount()];
        own.addAll(Arrays.asList(members).subList(0, group.enumerate(members)));
        return client;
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
