import com.google.gson.Gson;
import com.google.gson.JsonObject;
import dev.openfeature.sdk.MutableContext;
import dev.openfeature.sdk.OpenFeatureAPI;
import flagsmesh.Context;
import flagsmesh.Evaluation;
import flagsmesh.FlagsClient;
import flagsmesh.FlagsClientBuilder;
import flagsmesh.NodeException;
import flagsmesh.State;
import flagsmesh.Status;
import flagsmesh.openfeature.FlagsMeshProvider;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;

/**
 * A program for the Java client of 0.5.0. Never adapt it to a later release.
 *
 * <p>java Program URL ADMIN_KEY CACHE_FILE UNUSED_URL
 *
 * <p>URL is a node on a copy of data.tar.gz. Prints each failed expectation, and then "done". If an earlier run has
 * left CACHE_FILE, the program first starts from it without a node.
 */
public record Program(String url, String key, Path cache, String unusedUrl) {
    private static final Context USER = Context.of("user-4").with("plan", "pro");
    private static final Gson GSON = new Gson();
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    record Limits(int max) {}

    public static void main(String[] args) throws Exception {
        var program = new Program(args[0], args[1], Path.of(args[2]), args[3]);
        if (Files.exists(program.cache)) program.startFromCache();
        useFixedFlags();
        program.followNode();
        program.refreshAsFunction();
        program.compareWithNode("default", "part-25");
        program.compareWithNode("stopped", "held");
        program.compareWithNode("former", "first");
        program.compareWithNode("hashed", "after");
        program.useWrongKey();
        System.out.println("done");
    }

    private void startFromCache() {
        try (var flags =
                builder().urls(unusedUrl).cache(cache).timeout(Duration.ZERO).connect()) {
            expect("earlier cache", flags.getString("text", USER, ""), "42");
            expect("its state", flags.status().state(), State.STALE);
        }
    }

    private static void useFixedFlags() {
        var flags = FlagsClient.fixed(Map.of("on", true, "limit", 7, "share", 0.5));
        expect("isEnabled", flags.isEnabled("on", Context.empty()), true);
        expect("getInt", flags.getInt("limit", USER, 0), 7);
        expect("getLong", flags.getLong("limit", USER, 0), 7L);
        expect("getDouble", flags.getDouble("share", USER, 0), 0.5);
    }

    private void followNode() throws Exception {
        var flags = builder()
                .cache(cache)
                .instance("program")
                .remoteTimeout(Duration.ofSeconds(10))
                .reportInterval(Duration.ofMinutes(1))
                .sslContext(SSLContext.getDefault())
                .connect();
        try (flags) {
            readStatus(flags.status());
            evaluate(flags);
            listen(flags);
            report(flags);
            useOpenFeature(flags);
        }
        expect("close", flags.status().state(), State.CLOSED);
        expect("after close", flags.getString("text", USER, ""), "42");
    }

    private void readStatus(Status status) {
        expect("state", status.state(), State.READY);
        expect("node", status.node(), url);
        expect("error", status.error(), null);
        expect("warning", status.warning(), null);
        expect("root", status.root().isEmpty(), false);
        expect("remoteFlags", status.remoteFlags().contains("text"), false);
    }

    private static void evaluate(FlagsClient flags) {
        expect("getString", flags.getString("text", USER, ""), "42");
        expect("getObject", flags.getObject("checked", USER, Limits.class, null), new Limits(10));
        expect("another type", flags.getInt("text", USER, 3), 3);
        expect("a missing flag", flags.getBoolean("missing", USER, true), true);
        expect("its error", flags.evaluate("missing", USER).errorCode(), "FLAG_NOT_FOUND");
        var recent = Context.of(Map.of("signedUp", Instant.parse("2026-08-08T00:00:00Z")));
        expect("an Instant", flags.isEnabled("op-after", recent), true);
        expect("JsonLogic", flags.isEnabled("op-jsonLogic", USER.with("age", 30)), true);
        expect("metadata", flags.metadata("text").get("team"), "a");
        Evaluation result = flags.evaluate("text", USER);
        expect("variation", result.variation(), "c");
        expect("reason", result.reason(), "TARGETING_MATCH");
        expect("ruleId", result.ruleId(), "pro");
        expect("errorDetails", result.errorDetails(), null);
        expect("subjectMissing", result.subjectMissing(), false);
    }

    private void listen(FlagsClient flags) throws Exception {
        var state = new CompletableFuture<State>();
        Runnable stopStates = flags.onState(State.STARTING, state::complete);
        var changed = new CompletableFuture<Boolean>();
        Runnable stopChanges = flags.onChange((List<String> keys) -> {
            if (keys.contains("forever")) changed.complete(flags.isEnabled("forever", USER));
        });
        boolean enabled = toggle(flags, "forever");
        expect("onChange", changed.get(30, TimeUnit.SECONDS), enabled);
        expect("onState", state.get(30, TimeUnit.SECONDS), State.READY);
        stopStates.run();
        stopChanges.run();
    }

    private void report(FlagsClient flags) throws Exception {
        int before = countSubjects();
        var buyer = Context.of(UUID.randomUUID());
        flags.isEnabled("compared", buyer);
        flags.track("purchase", buyer);
        flags.track("revenue", buyer, 9.5);
        expect("flush", flags.flush(), true);
        expect("reports", countSubjects(), before + 1);
    }

    private static void useOpenFeature(FlagsClient flags) {
        var api = OpenFeatureAPI.getInstance();
        api.setProviderAndWait(new FlagsMeshProvider(flags));
        var context = new MutableContext("u").add("plan", "pro");
        expect("OpenFeature", api.getClient().getStringValue("text", "", context), "42");
        api.shutdown();
    }

    private void refreshAsFunction() throws Exception {
        try (var flags = builder().serverless(true).connect()) {
            boolean enabled = toggle(flags, "forever");
            flags.refresh();
            expect("refresh", flags.isEnabled("forever", USER), enabled);
        }
    }

    private void compareWithNode(String namespace, String flag) throws Exception {
        String path = "/evaluate?environment=production&namespace=" + namespace;
        try (var flags =
                builder().namespace(namespace).environment("production").connect()) {
            for (int i = 0; i < 50; i++) {
                var context = Map.of("targetingKey", "user-" + i);
                var wanted = call("POST", path, Map.of("flagKey", flag, "context", context));
                Evaluation actual = flags.evaluate(flag, Context.of(context));
                expect(flag, GSON.toJsonTree(actual.value()), wanted.get("value"));
            }
        }
    }

    private void useWrongKey() {
        try (var flags = builder().apiKey("unknown").connect()) {
            expect("a wrong key", flags.status().state(), State.STARTING);
            NodeException error = flags.status().error();
            expect("its status", error.status(), 401);
            expect("isRefusedKey", error.isRefusedKey(), true);
        }
    }

    private FlagsClientBuilder builder() {
        return FlagsClient.builder().urls(url).apiKey(key).discover(false).timeout(Duration.ofSeconds(30));
    }

    /** Returns true if the flag is now on. */
    private boolean toggle(FlagsClient flags, String flag) throws Exception {
        boolean enabled = !flags.isEnabled(flag, USER);
        call("PATCH", "/flags/" + flag, Map.of("enabled", enabled));
        return enabled;
    }

    private int countSubjects() throws Exception {
        return call("GET", "/flags/compared/experiment", null).get("subjects").getAsInt();
    }

    private JsonObject call(String method, String path, Object body) throws Exception {
        var request = HttpRequest.newBuilder(URI.create(url + path))
                .headers("x-api-key", key, "content-type", "application/json")
                .method(method, body == null ? BodyPublishers.noBody() : BodyPublishers.ofString(GSON.toJson(body)));
        var response = HTTP.send(request.build(), BodyHandlers.ofString());
        expect(method + " " + path, response.statusCode(), 200);
        return GSON.fromJson(response.body(), JsonObject.class);
    }

    private static void expect(String what, Object actual, Object wanted) {
        if (!Objects.equals(actual, wanted)) System.out.println(what + ": " + actual + " instead of " + wanted);
    }
}
