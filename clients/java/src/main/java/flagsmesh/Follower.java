package flagsmesh;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import flagsmesh.Transport.Request;
import flagsmesh.internal.engine.Json;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BooleanSupplier;

/** Keeps the store current. One thread at a time uses it, and all can read its state. */
final class Follower {
    /** First timeout for the start of a stream. It doubles with each round in which all nodes fail. */
    private static final long PATIENCE_MS = 500;

    private static final long PATIENCE_MS_MAX = 10_000;
    /** Timeout of a stream whose node names no heartbeat. Such nodes send a comment every 15 s. */
    private static final long SILENCE_MS = 40_000;

    private static final int MISSED_HEARTBEATS = 3;
    /** A stream that ends earlier counts as a failure. */
    private static final long SHORT_LIVED_MS = 2_000;

    private static final long DELAY_MS_MAX = 5_000;
    private static final long SEARCH_MS = 5_000;
    private static final long STALE_AFTER_MS = 5_000;
    private static final long SAVE_MS = 1_000;
    private static final long GOODBYE_MS = 1_000;

    private record NodeState(boolean isReady, String warning) {}

    /** Opens when the client has flags of a node, or when waiting for them is useless. */
    final CountDownLatch settled = new CountDownLatch(1);

    final Listeners<State> contactListeners;
    final DiskCache cache;
    volatile NodeException error;
    volatile String warning;

    private final Store store;
    private final Transport transport;
    private final Nodes nodes;
    private final UUID id = UUID.randomUUID();
    private final String accepted;
    private volatile long freshUntilMs;
    private volatile boolean hasContact;
    private int failures;
    private long saveAtMs;
    private long searchAtMs;

    Follower(Settings settings, Store store, Transport transport, Nodes nodes) {
        this.store = store;
        this.transport = transport;
        this.nodes = nodes;
        contactListeners = new Listeners<>(store.notifier, (earlier, later) -> later);
        cache = new DiskCache(settings, store);
        accepted =
                ";schema=3;protocol=2;portable=true;goodbye=true;transient=" + settings.serverless() + ";client=" + id;
    }

    State state() {
        if (store.current.root() == null) return State.STARTING;
        return Threads.nowMs() < freshUntilMs ? State.READY : State.STALE;
    }

    /** Follows one node for as long as possible. */
    void step(BooleanSupplier isClosed) throws InterruptedException {
        String node = nodes.current;
        long startedMs = Threads.nowMs();
        try {
            // A proxy can hold streams back.
            boolean polls = !hasContact || rounds() > 0;
            if (polls) poll(node);
            follow(node, patienceMs(polls ? 4 : 1));
        } catch (IOException | RuntimeException cause) {
            if (isClosed.getAsBoolean()) return;
            cache.save();
            long delayMs = failOver(node, NodeException.of(node, cause));
            // Waiting for a held stream counts toward the delay, so that receipts do not lose sight of the client.
            Thread.sleep(rounds() > 0 ? Math.max(0, startedMs + delayMs - Threads.nowMs()) : delayMs);
        }
    }

    /** Replaces the steps in a serverless client. */
    synchronized void refresh() {
        try {
            if (!nodes.atAny(this::poll).isReady) nodes.leave(nodes.current, 1);
        } catch (NodeException cause) {
            fail(cause);
        }
    }

    /** Tells receipts to stop waiting for this client. If it fails, they stop after a timeout. */
    void sayGoodbye() {
        if (hasContact) confirm(nodes.current, "{\"confirm\":\"goodbye:" + id + "\"}", GOODBYE_MS);
    }

    void fail(NodeException cause) {
        freshUntilMs = 0;
        report(cause);
        contactListeners.call(state());
    }

    private void report(NodeException cause) {
        if (error == null || error.status() != cause.status())
            Log.warn("cannot follow the changes of flags", cause.getMessage());
        error = cause;
    }

    private int rounds() {
        return Math.min(failures / Math.max(Nodes.ROUND_MIN, nodes.shuffled().size()), 10);
    }

    private long patienceMs(int factor) {
        return Math.min(factor * PATIENCE_MS << rounds(), PATIENCE_MS_MAX);
    }

    /** Selects the next node, and returns the delay before the next attempt. */
    private long failOver(String node, NodeException cause) {
        failures++;
        freshUntilMs = Math.min(freshUntilMs, Threads.nowMs() + STALE_AFTER_MS);
        // The end of one stream is normal.
        if (cause.isRefusedKey() || rounds() > 0 || !hasContact) report(cause);
        if (cause.isRefusedKey()
                || state() != State.STARTING && failures >= nodes.shuffled().size()) settled.countDown();
        nodes.leave(node, failures);
        contactListeners.call(state());
        long delayMs = cause.isRefusedKey() ? DELAY_MS_MAX : Math.min(150L << rounds(), DELAY_MS_MAX);
        return (rounds() > 0 ? cause.retryAfterMs : 0)
                + ThreadLocalRandom.current().nextLong(delayMs / 5, delayMs);
    }

    private Request request(String path, String mediaType, long timeoutMs) {
        var headers = Map.of(
                "accept", mediaType + accepted, "last-event-id", store.current.position(), "flags-heartbeat", "true");
        return new Request(path, timeoutMs, null, headers);
    }

    private NodeState poll(String node) throws NodeException {
        var answer = transport.send(node, request("/ruleset", "application/json", patienceMs(4)));
        try {
            if (answer.json() != null) store.take(answer.json());
        } catch (RuntimeException unreadable) {
            throw NodeException.of(node, unreadable);
        }
        nodes.learn(node, answer.headers());
        var state = new NodeState(
                !answer.isStale(), answer.headers().firstValue("flags-warning").orElse(null));
        note(state, SILENCE_MS);
        return state;
    }

    /** Returns if the client has found a better node. Throws at the end of the stream. */
    private void follow(String node, long timeoutMs) throws IOException {
        try (var stream = transport.open(node, request("/stream", "text/event-stream", timeoutMs))) {
            nodes.learn(node, stream.headers());
            long heartbeatMs =
                    stream.headers().firstValueAsLong("flags-heartbeat").orElse(0);
            long silenceMs = heartbeatMs == 0 ? SILENCE_MS : Math.max(MISSED_HEARTBEATS * heartbeatMs, patienceMs(1));
            stream.body().timeoutMs = silenceMs;
            var events = new EventReader(stream.content());
            long startedMs = Threads.nowMs();
            NodeState state = null;
            while (state == null || state.isReady || !findsBetterNode()) {
                state = handle(node, events.read(), state);
                if (Threads.nowMs() - startedMs > SHORT_LIVED_MS) failures = 0;
                if (state != null) note(state, silenceMs);
            }
        }
    }

    private NodeState handle(String node, EventReader.Event event, NodeState state) throws NodeException {
        if (event.name().equals("flags"))
            store.take(JsonParser.parseString(event.data()).getAsJsonObject());
        if (event.name().equals("confirm")) confirm(node, event.data(), patienceMs(1));
        // The events of earlier releases have no content.
        if (List.of("change", "resync", "isolated").contains(event.name())) return poll(node);
        if (!event.name().equals("state")) return state;
        JsonObject sent = JsonParser.parseString(event.data()).getAsJsonObject();
        return new NodeState(Json.text(sent, "state", "").equals("ready"), Json.text(sent, "warning", null));
    }

    /** Returns true if the node responds and is not isolated. It repeats its question if the answer is lost. */
    private boolean confirm(String node, String answer, long timeoutMs) {
        try {
            return !transport
                    .send(node, new Request("/stream", timeoutMs, answer))
                    .isStale();
        } catch (NodeException unreachable) {
            return false;
        }
    }

    private boolean findsBetterNode() {
        if (Threads.nowMs() < searchAtMs) return false;
        searchAtMs =
                Threads.nowMs() + SEARCH_MS / 2 + ThreadLocalRandom.current().nextLong(SEARCH_MS);
        var better = nodes.shuffled().stream()
                .limit(Nodes.ROUND_MIN)
                .filter(node -> confirm(node, "{\"confirm\":\"\"}", patienceMs(1)))
                .findFirst();
        better.ifPresent(node -> nodes.current = node);
        return better.isPresent();
    }

    private void note(NodeState state, long silenceMs) {
        if (state.warning != null && !state.warning.equals(warning)) Log.warn("the node warns", state.warning);
        warning = state.warning;
        error = null;
        hasContact = true;
        freshUntilMs = state.isReady ? Threads.nowMs() + silenceMs + STALE_AFTER_MS : 0;
        if (Threads.nowMs() >= saveAtMs) {
            saveAtMs = Threads.nowMs() + SAVE_MS;
            cache.save();
        }
        settled.countDown();
        contactListeners.call(state());
    }
}
