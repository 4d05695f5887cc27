package flagsmesh;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import flagsmesh.internal.engine.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** pom.xml runs the tests with a Turkish locale and a distant time zone. */
class VectorsTest {
    private final AtomicLong nowMs = new AtomicLong();
    private final Store store = new Store(nowMs::get);
    private final FlagsClient client = new FlagsClient(store, null);

    @Test
    void eachResultEqualsThatOfANode() throws IOException {
        try (var suites = Files.lines(Path.of(System.getenv().getOrDefault("FLAGS_VECTORS", "../vectors.jsonl")))) {
            int evaluations = suites.mapToInt(
                            line -> check(JsonParser.parseString(line).getAsJsonObject()))
                    .sum();
            assertTrue(evaluations >= Integer.parseInt(System.getenv().getOrDefault("FLAGS_EVALUATIONS", "40000")));
        }
    }

    /** Each suite replaces the previous one, which also tests that changes reach all dependent flags. */
    private int check(JsonObject suite) {
        suite.addProperty("root", "");
        store.take(suite);
        var results = Json.objects(suite, "results").stream()
                .map(RemoteEvaluator::read)
                .toList();
        var flags = Json.objects(suite, "flags");
        var cases = Json.objects(suite, "cases");
        for (JsonObject one : cases) {
            nowMs.set(one.get("nowMs").getAsLong());
            var context = Context.of(Json.map(Json.object(one, "context")));
            var indexes = one.getAsJsonArray("results").iterator();
            for (JsonObject flag : flags) {
                var own = client.evaluate(flag.get("key").getAsString(), context);
                var compared = new Evaluation(
                        own.value(),
                        own.variation(),
                        own.reason(),
                        own.ruleId(),
                        own.errorCode(),
                        null,
                        own.subjectMissing());
                assertEquals(
                        results.get(indexes.next().getAsInt()),
                        compared,
                        () -> flag + " for " + context + " at " + nowMs);
            }
        }
        return flags.size() * cases.size();
    }
}
