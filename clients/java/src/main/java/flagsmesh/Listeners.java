package flagsmesh;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BinaryOperator;
import java.util.function.Consumer;

/** Listeners of the application. The failure of one affects neither the others nor the client. */
final class Listeners<T> {
    private final List<Consumer<T>> all = new CopyOnWriteArrayList<>();
    private final AtomicReference<T> pending = new AtomicReference<>();
    private final Notifier notifier;
    private final BinaryOperator<T> merge;
    /** Describes a failure during the last call, or is null. */
    volatile String failure;

    /** {@code merge} combines the news that arrives while a listener is blocked. */
    Listeners(Notifier notifier, BinaryOperator<T> merge) {
        this.notifier = notifier;
        this.merge = merge;
    }

    Runnable add(Consumer<T> listener) {
        all.add(listener);
        return () -> all.remove(listener);
    }

    void call(T news) {
        pending.updateAndGet(earlier -> earlier == null ? news : merge.apply(earlier, news));
        if (notifier.hasThread) notifier.submit(this);
        else deliver();
    }

    void deliver() {
        T news = pending.getAndSet(null);
        if (news == null) return;
        failure = null;
        for (Consumer<T> listener : all) {
            try {
                listener.accept(news);
            } catch (Throwable error) {
                String description = describe(error);
                failure = "A listener failed: " + description;
                Log.warn("a listener failed", description);
            }
        }
    }

    /** An exception's message is application code, which can fail too. */
    private static String describe(Throwable error) {
        try {
            return error.toString();
        } catch (Throwable ignored) {
            return error.getClass().getName();
        }
    }
}
