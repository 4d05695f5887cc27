package flagsmesh;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/** Listeners of the application. The failure of one affects neither the others nor the client. */
final class Listeners<T> {
    private final List<Consumer<T>> all = new CopyOnWriteArrayList<>();
    /** Describes a failure during the last call, or is null. */
    volatile String failure;

    Runnable add(Consumer<T> listener) {
        all.add(listener);
        return () -> all.remove(listener);
    }

    void call(T news) {
        failure = null;
        for (Consumer<T> listener : all) {
            try {
                listener.accept(news);
            } catch (Throwable error) {
                failure = "A listener failed: " + error;
                Log.warn("a listener failed", error);
            }
        }
    }
}
