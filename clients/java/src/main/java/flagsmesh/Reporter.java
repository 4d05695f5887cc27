package flagsmesh;

import com.google.gson.JsonObject;
import flagsmesh.Transport.Request;
import flagsmesh.internal.engine.Json;
import flagsmesh.internal.engine.Outcome;
import flagsmesh.internal.engine.Tallies;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Queue;
import java.util.StringJoiner;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReferenceArray;

/** Sends counts and events. It repeats a report until a node accepts it, and nodes count it once. */
final class Reporter {
    private static final int COUNTS_PER_REPORT = 1_000;
    private static final int EVENTS_PER_REPORT = 500;
    private static final int REPORT_CHARACTERS_MAX = 100_000;
    /** Beyond it, the client drops the oldest events. */
    private static final long WAITING_CHARACTERS_MAX = 32 << 20;

    private static final long TIMEOUT_MS = 2_000;
    private static final long RETRY_MS = 2_000;
    private static final int REJECTIONS_MAX = 3;
    /** A report that every node accepts without counting anything. */
    private static final Request PROBE = new Request("/track", TIMEOUT_MS, "{\"events\":[{}]}");

    private record Exposure(Outcome outcome, String subject) {}

    private final Transport transport;
    private final Nodes nodes;
    private final Tallies tallies;
    /** The recent exposures by their hash. The client reports a displaced one again, and nodes count it once. */
    private final AtomicReferenceArray<Exposure> exposures = new AtomicReferenceArray<>(16_384);

    private final Queue<String> events = new ConcurrentLinkedQueue<>();
    private final AtomicLong waitingCharacters = new AtomicLong();
    private final AtomicBoolean isOverflowing = new AtomicBoolean();
    private final Semaphore due = new Semaphore(0);
    private final Queue<Request> unconfirmedCounts = new ArrayDeque<>();
    private final Queue<Request> unconfirmedEvents = new ArrayDeque<>();
    private String name;
    private long sequence;
    volatile NodeException error;

    Reporter(Transport transport, Nodes nodes, Tallies tallies) {
        this.transport = transport;
        this.nodes = nodes;
        this.tallies = tallies;
    }

    void expose(Outcome outcome, Context context) {
        var exposure = new Exposure(outcome, outcome.exposed().apply(context.attributes));
        int place =
                Math.floorMod(31 * System.identityHashCode(outcome) + exposure.subject.hashCode(), exposures.length());
        if (exposure.equals(exposures.get(place))) return;
        exposures.set(place, exposure);
        var served =
                Map.of("flag", outcome.flag(), "variation", outcome.evaluation().variation());
        add(Map.of("event", "flags.exposure", "exposure", served, "context", context.forRequest()));
    }

    void add(Map<String, ?> event) {
        String text = Json.GSON.toJson(event);
        events.add(text);
        if (waitingCharacters.addAndGet(text.length()) >= REPORT_CHARACTERS_MAX && due.availablePermits() == 0)
            due.release();
        while (waitingCharacters.get() > WAITING_CHARACTERS_MAX && takeEvent() != null) {
            if (!isOverflowing.getAndSet(true))
                Log.warn("dropping the oldest events, because no node accepts them", error);
        }
    }

    /** Waits for a full report or for the interval, and sends everything. */
    void step(long intervalMs) throws InterruptedException {
        due.tryAcquire(intervalMs - ThreadLocalRandom.current().nextLong(intervalMs / 2 + 1), TimeUnit.MILLISECONDS);
        NodeException failure = flush();
        if (failure == null) return;
        Thread.sleep(Math.max(failure.retryAfterMs, RETRY_MS));
        if (!failure.isRefusedKey()) due.release();
    }

    /** Sends everything that exists at its start. Returns the failure, or null. */
    synchronized NodeException flush() {
        try {
            // During an outage, the counts stay in their counters, and the events in their limited queue.
            sendAll(unconfirmedCounts);
            prepareCounts();
            sendAll(unconfirmedCounts);
            sendAll(unconfirmedEvents);
            prepareEvents();
            sendAll(unconfirmedEvents);
            error = null;
        } catch (NodeException cause) {
            fail(cause);
        }
        return error;
    }

    void fail(NodeException cause) {
        if (error == null) Log.warn("cannot send reports", cause.getMessage());
        error = cause;
    }

    /** Chosen with the first report, because functions can start from one snapshot of the memory. */
    private String name() {
        if (name == null) name = UUID.randomUUID().toString();
        return name;
    }

    private void prepareCounts() {
        var rows = tallies.drain();
        for (int start = 0; start < rows.size(); start += COUNTS_PER_REPORT) {
            var counts = rows.subList(start, Math.min(rows.size(), start + COUNTS_PER_REPORT));
            String body = Json.GSON.toJson(Map.of("client", name(), "sequence", sequence++, "counts", counts));
            unconfirmedCounts.add(new Request("/usage", TIMEOUT_MS, body));
        }
    }

    private void prepareEvents() {
        long remaining = waitingCharacters.get();
        while (remaining > 0 && !events.isEmpty()) {
            var batch = new StringJoiner(",", "{\"batch\":\"" + name() + "-" + sequence++ + "\",\"events\":[", "]}");
            for (int count = 0; count < EVENTS_PER_REPORT && batch.length() < REPORT_CHARACTERS_MAX; count++) {
                String event = takeEvent();
                if (event == null) break;
                batch.add(event);
                remaining -= event.length();
            }
            unconfirmedEvents.add(new Request("/track", TIMEOUT_MS, batch.toString()));
        }
        isOverflowing.set(false);
    }

    private String takeEvent() {
        String event = events.poll();
        if (event != null) waitingCharacters.addAndGet(-event.length());
        return event;
    }

    private void sendAll(Queue<Request> unconfirmed) throws NodeException {
        while (!unconfirmed.isEmpty()) {
            JsonObject result = nodes.atAny(node -> deliver(node, unconfirmed.element()));
            if (Json.number(result, "malformed", 0) > 0)
                Log.warn("the node rejected invalid events", result.get("errors"));
            unconfirmed.remove();
        }
    }

    /** A rejection may come from a broken proxy, so it only counts while a node accepts the probe. */
    private JsonObject deliver(String node, Request report) throws NodeException {
        for (int attempt = 1; attempt <= REJECTIONS_MAX; attempt++) {
            try {
                return send(node, report);
            } catch (NodeException cause) {
                if (!cause.isRefusedContent()) throw cause;
                if (attempt == REJECTIONS_MAX) Log.warn("dropped a rejected report", cause.getMessage());
                else send(node, PROBE);
            }
        }
        return new JsonObject();
    }

    /** Nodes confirm a report with 202, so any other success comes from a proxy. */
    private JsonObject send(String node, Request report) throws NodeException {
        var answer = transport.send(node, report);
        if (answer.status() != 202) throw new NodeException(node + " is not a node.", answer.status(), 0);
        return answer.json();
    }
}
