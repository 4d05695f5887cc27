package flagsmesh;

import com.google.gson.JsonObject;
import flagsmesh.internal.engine.Flag;
import flagsmesh.internal.engine.Json;
import flagsmesh.internal.engine.Tallies;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;

/** Asks a node for the results that the client cannot compute. Serves the last results while no node responds. */
final class RemoteEvaluator {
    private static final int RESULTS_MAX = 10_000;
    /** Time for which a result of an unchanged flag needs no request. Results can depend on the clock. */
    private static final long FRESH_MS = 5_000;
    /** Time without requests to a node that has failed, so that few evaluations wait for the timeout. */
    private static final long PAUSE_MS = 2_000;

    /** Consecutive failures before a pause. One slow response says nothing about the next. */
    private static final int FAILURES_MAX = 3;

    private static final int RETRIES = 3;

    private record Question(String key, Context context) {}

    private record Result(Evaluation evaluation, Flag flag, long freshUntilMs) {}

    private record Pause(String node, long untilMs) {}

    private final Transport transport;
    private final Nodes nodes;
    private final Tallies tallies;
    private final long timeoutMs;
    private final Map<Question, Result> results = new ConcurrentHashMap<>();
    private final Queue<Question> oldestFirst = new ConcurrentLinkedQueue<>();
    private final AtomicInteger failures = new AtomicInteger();
    private volatile Pause pause = new Pause("", 0);
    volatile NodeException error;

    RemoteEvaluator(Transport transport, Nodes nodes, Tallies tallies, long timeoutMs) {
        this.transport = transport;
        this.nodes = nodes;
        this.tallies = tallies;
        this.timeoutMs = timeoutMs;
    }

    Evaluation evaluate(String key, Flag flag, Context context) {
        var question = new Question(key, context);
        Result last = results.get(question);
        String node = nodes.current;
        boolean isFresh = last != null && last.flag.equals(flag) && Threads.nowMs() < last.freshUntilMs;
        boolean isPaused = pause.node.equals(node) && Threads.nowMs() < pause.untilMs;
        int earlierFailures = failures.get();
        try {
            if (!isFresh && !isPaused) return askWithRetries(node, question, flag);
        } catch (NodeException cause) {
            if (cause.isRefusedContent()) return Evaluation.failure("INVALID_CONTEXT", cause.getMessage());
            if (!Thread.currentThread().isInterrupted()) noteFailure(node, cause, earlierFailures);
        }
        var evaluation = last == null
                ? Evaluation.failure("GENERAL", "The flag needs a node, and none has responded.")
                : last.evaluation;
        // The node counts only the evaluations that it answers.
        tallies.of(key, evaluation).increment();
        return evaluation;
    }

    /** Concurrent requests fail together, and count as one failure. */
    private void noteFailure(String node, NodeException cause, int earlierFailures) {
        if (error == null) Log.warn("cannot evaluate a flag at a node", cause.getMessage());
        error = cause;
        if (failures.compareAndSet(earlierFailures, earlierFailures + 1) && earlierFailures + 1 >= FAILURES_MAX)
            pause = new Pause(node, Threads.nowMs() + PAUSE_MS);
    }

    /** Retries after 503, because a load balancer usually passes the next request to another node. */
    private Evaluation askWithRetries(String node, Question question, Flag flag) throws NodeException {
        for (int retry = 0; ; retry++) {
            try {
                return ask(node, question, flag);
            } catch (NodeException cause) {
                if (cause.status() != 503 || retry == RETRIES) throw cause;
            }
        }
    }

    private Evaluation ask(String node, Question question, Flag flag) throws NodeException {
        String body = Json.GSON.toJson(Map.of("flagKey", question.key, "context", question.context.forRequest()));
        var evaluation = read(transport
                .send(node, new Transport.Request("/evaluate", timeoutMs, body))
                .json());
        error = null;
        failures.set(0);
        if (results.put(question, new Result(evaluation, flag, Threads.nowMs() + FRESH_MS)) == null)
            oldestFirst.add(question);
        if (results.size() > RESULTS_MAX) results.remove(oldestFirst.remove());
        return evaluation;
    }

    static Evaluation read(JsonObject result) {
        return new Evaluation(
                Json.value(result.get("value")),
                Json.text(result, "variation", null),
                Json.text(result, "reason", "ERROR"),
                Json.text(result, "ruleId", null),
                Json.text(result, "errorCode", null),
                Json.text(result, "errorDetails", null),
                Json.isTrue(result, "subjectMissing"));
    }
}
