package flagsmesh;

import com.google.gson.JsonObject;
import flagsmesh.internal.engine.Flag;
import flagsmesh.internal.engine.Json;
import flagsmesh.internal.engine.Memo;
import flagsmesh.internal.engine.Outcome;
import flagsmesh.internal.engine.Ruleset;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/**
 * Evaluates flags in process. Create one client, and share it between threads. Evaluations never throw, and wait only
 * for {@link Status#remoteFlags}. Each getter returns its fallback without a value of its type.
 *
 * <pre>{@code
 * try (var flags = FlagsClient.builder().urls("http://127.0.0.1:8080").apiKey(key).connect()) {
 *     flags.isEnabled("new-checkout", Context.of("user-4").with("country", "DE"));
 * }
 * }</pre>
 */
public final class FlagsClient implements AutoCloseable {
    /** Counted keys without a flag, so that generated keys cannot fill the memory. */
    private static final int UNKNOWN_KEYS_MAX = 1_000;

    private static final int KEY_CHARACTERS_MAX = 128;
    private static final Evaluation NOT_READY =
            new Evaluation(null, null, "DEFAULT", null, "PROVIDER_NOT_READY", "No node has sent the flags yet.", false);
    private static final Evaluation NOT_FOUND =
            new Evaluation(null, null, "DEFAULT", null, "FLAG_NOT_FOUND", "The flag does not exist.", false);

    private final Store store;
    /** Null for fixed flags. */
    private final Session session;

    /** The store keeps numbers as doubles, which cannot hold every long. */
    private final Map<String, Long> fixedLongs = new HashMap<>();

    private final Set<String> unknownKeys = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean isClosed = new AtomicBoolean();

    FlagsClient(Store store, Session session) {
        this.store = store;
        this.session = session;
    }

    /** Returns the options of a new client. */
    public static FlagsClientBuilder builder() {
        return new FlagsClientBuilder();
    }

    /** Returns a client for unit tests, which serves these values to all contexts and contacts no node. */
    public static FlagsClient fixed(Map<String, ?> values) {
        var flags = new ArrayList<Object>();
        values.forEach((key, value) -> {
            var variations = Collections.singletonMap("fixed", JsonValues.of(value));
            flags.add(Map.of(
                    "key",
                    key,
                    "enabled",
                    true,
                    "variations",
                    variations,
                    "fallthrough",
                    Map.of("variation", "fixed")));
        });
        var store = new Store(System::currentTimeMillis);
        store.take(Json.GSON.toJsonTree(Map.of("root", "fixed", "flags", flags)).getAsJsonObject());
        var client = new FlagsClient(store, null);
        values.forEach((key, value) -> {
            if (value instanceof Long exact) client.fixedLongs.put(key, exact);
        });
        return client;
    }

    /** Returns whether the value of a flag is true. */
    public boolean isEnabled(String key, Context context) {
        return getBoolean(key, context, false);
    }

    /** Returns the value of a flag. */
    public boolean getBoolean(String key, Context context, boolean fallback) {
        return valueOr(key, context, Boolean.class, fallback);
    }

    /** Returns the value of a flag. */
    public String getString(String key, Context context, String fallback) {
        return valueOr(key, context, String.class, fallback);
    }

    /** Returns the value of a flag. */
    public double getDouble(String key, Context context, double fallback) {
        Double value = valueOr(key, context, Double.class, null);
        return value == null ? fallback : value;
    }

    /** Returns the value of a flag if it is a whole number. */
    public long getLong(String key, Context context, long fallback) {
        Long exact = fixedLongs.get(key);
        if (exact != null) return exact;
        double value = getDouble(key, context, Double.NaN);
        if (Double.isNaN(value)) return fallback;
        return value == (long) value ? (long) value : ObjectDecoder.mismatch(key, "not a long", fallback);
    }

    /** Returns the value of a flag if an int can hold it. */
    public int getInt(String key, Context context, int fallback) {
        long value = getLong(key, context, fallback);
        return value == (int) value ? (int) value : ObjectDecoder.mismatch(key, "not an int", fallback);
    }

    /** Returns the JSON of a flag as a new object of this type, such as a record. */
    public <T> T getObject(String key, Context context, Class<T> type, T fallback) {
        Object value = evaluate(key, context).value();
        return value == null ? fallback : ObjectDecoder.decode(key, value, type, fallback);
    }

    private <T> T valueOr(String key, Context context, Class<T> type, T fallback) {
        Object value = evaluate(key, context).value();
        if (type.isInstance(value)) return type.cast(value);
        return value == null ? fallback : ObjectDecoder.mismatch(key, type, fallback);
    }

    /** Returns the value with its variation and reason. */
    public Evaluation evaluate(String key, Context context) {
        Store.Snapshot held = store.current;
        Flag flag = held.ruleset().flag(key);
        if (flag == null) return held.root() == null ? NOT_READY : unknown(key);
        try {
            return evaluate(key, flag, context == null ? Context.empty() : context);
        } catch (RuntimeException error) {
            return Evaluation.failure("GENERAL", "Cannot evaluate the flag: " + error);
        }
    }

    private Evaluation evaluate(String key, Flag flag, Context context) {
        var memo = new Memo();
        Outcome outcome = flag.evaluate(context.attributes, memo);
        if (outcome == null) {
            if (isConnected()) return session.remote.evaluate(key, flag, context);
            return Evaluation.failure("GENERAL", "The flag needs a node, and the client is closed.");
        }
        count(outcome, context);
        for (Outcome referenced : memo.outcomes()) count(referenced, context);
        return outcome.evaluation();
    }

    private void count(Outcome outcome, Context context) {
        outcome.tally().increment();
        if (outcome.exposed() != null && isConnected()) session.reporter.expose(outcome, context);
    }

    private Evaluation unknown(String key) {
        if (session == null || key == null || key.isEmpty() || key.length() > KEY_CHARACTERS_MAX) return NOT_FOUND;
        if (!unknownKeys.contains(key)) {
            if (unknownKeys.size() >= UNKNOWN_KEYS_MAX) return NOT_FOUND;
            if (unknownKeys.add(key)) Log.warn("a flag does not exist, so its default applies", Json.GSON.toJson(key));
        }
        store.tallies.of(key, NOT_FOUND).increment();
        return NOT_FOUND;
    }

    /** Returns the metadata of a flag, with its {@code version}. */
    public Map<String, Object> metadata(String key) {
        var definition =
                store.current.ruleset().definitions().getOrDefault(new Ruleset.Name("flag", key), new JsonObject());
        var metadata = new HashMap<>(Json.map(Json.object(definition, "metadata")));
        metadata.computeIfAbsent("version", name -> Json.text(definition, name, null));
        return metadata;
    }

    /** Records an event for experiments and guards. The client sends it in the background. */
    public void track(String event, Context context) {
        track(event, context, null);
    }

    /** Records an event with an amount, such as the price of a purchase. */
    public void track(String event, Context context, Number value) {
        if (!isConnected()) return;
        try {
            var content = new HashMap<String, Object>(Map.of("event", event, "context", context.forRequest()));
            if (value != null) content.put("value", value.doubleValue());
            session.reporter.add(content);
        } catch (RuntimeException error) {
            Log.warn("dropped the invalid event " + event, error);
        }
    }

    /** Calls the listener with the keys of changed flags. Later changes wait up to 2 s. The result removes it. */
    public Runnable onChange(Consumer<List<String>> listener) {
        return store.listeners.add(listener);
    }

    /** Calls the listener when the state becomes another one than {@code known}, and at each later change. */
    public Runnable onState(State known, Consumer<State> listener) {
        var last = new AtomicReference<>(known);
        if (session == null) return () -> {};
        return session.follower.contactListeners.add(state -> {
            if (last.getAndSet(state) != state) listener.accept(state);
        });
    }

    /** Returns the current status. */
    public Status status() {
        Store.Snapshot held = store.current;
        List<String> remoteFlags = held.ruleset().remoteFlags();
        if (!isConnected())
            return new Status(isClosed.get() ? State.CLOSED : State.READY, held.root(), null, null, null, remoteFlags);
        String warning = store.notifier.warning;
        if (warning == null) warning = session.follower.warning;
        return new Status(
                session.follower.state(),
                held.root(),
                session.nodes.current,
                session.error(),
                warning == null ? store.listeners.failure : warning,
                remoteFlags);
    }

    /** Makes a serverless client ask a node for changes. The status and the log report a failure. */
    public void refresh() {
        if (isConnected()) session.refresh();
    }

    /** Sends usage and events now. Returns false if no node accepts them. The client then keeps them for later. */
    public boolean flush() {
        return !isConnected() || session.reporter.flush() == null;
    }

    /** Sends the last reports, and ends all threads. Later evaluations use the last flags. */
    @Override
    public void close() {
        if (!isClosed.getAndSet(true) && session != null) session.close();
    }

    private boolean isConnected() {
        return session != null && !isClosed.get();
    }
}
