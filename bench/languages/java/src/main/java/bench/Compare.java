package bench;

import com.google.gson.Gson;
import com.launchdarkly.sdk.LDContext;
import com.launchdarkly.sdk.server.Components;
import com.launchdarkly.sdk.server.LDClient;
import com.launchdarkly.sdk.server.LDConfig;
import flagsmesh.Context;
import flagsmesh.FlagsClient;
import io.getunleash.DefaultUnleash;
import io.getunleash.UnleashContext;
import io.getunleash.util.UnleashConfig;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;

/** Measures one SDK in each JVM. main.ts starts JMH, and describes the flag. */
@State(Scope.Benchmark)
public class Compare {
    private static final int USERS = 1_000;

    record User(String id, String country, String plan, String email) {}

    record Task(String url, Map<String, String> keys, List<User> users, int expectedOn) {}

    @Param({"flags", "launchdarkly", "unleash"})
    public String sdk;

    private IntPredicate isOn;
    private AutoCloseable client;

    /** Each SDK gets contexts in its own form, which the measurement does not include. */
    @Setup
    public void connect() {
        var task = new Gson().fromJson(System.getenv("TASK"), Task.class);
        switch (sdk) {
            case "flags" -> connectFlags(task);
            case "launchdarkly" -> connectLaunchDarkly(task);
            default -> connectUnleash(task);
        }
        if (Math.abs(evaluate() - task.expectedOn) > 60) throw new IllegalStateException(sdk + " has other rules.");
    }

    private void connectFlags(Task task) {
        var flags =
                FlagsClient.builder().urls(task.url).apiKey(task.keys.get(sdk)).connect();
        var contexts = task.users.stream()
                .map(user -> Context.of(user.id)
                        .with("country", user.country)
                        .with("plan", user.plan)
                        .with("email", user.email))
                .toList();
        isOn = index -> flags.isEnabled("checkout", contexts.get(index));
        client = flags;
    }

    private void connectLaunchDarkly(Task task) {
        var config = new LDConfig.Builder()
                .serviceEndpoints(Components.serviceEndpoints().relayProxy(task.url + "/ld"));
        var launchDarkly = new LDClient(task.keys.get(sdk), config.build());
        var contexts = task.users.stream()
                .map(user -> LDContext.builder(user.id)
                        .set("country", user.country)
                        .set("plan", user.plan)
                        .set("email", user.email)
                        .build())
                .toList();
        isOn = index -> launchDarkly.boolVariation("checkout", contexts.get(index), false);
        client = launchDarkly;
    }

    private void connectUnleash(Task task) {
        var config = UnleashConfig.builder()
                .unleashAPI(task.url + "/api")
                .apiKey(task.keys.get(sdk))
                .appName("bench");
        var unleash =
                new DefaultUnleash(config.synchronousFetchOnInitialisation(true).build());
        var contexts = task.users.stream()
                .map(user -> UnleashContext.builder()
                        .userId(user.id)
                        .addProperty("country", user.country)
                        .addProperty("plan", user.plan)
                        .addProperty("email", user.email)
                        .build())
                .toList();
        isOn = index -> unleash.isEnabled("checkout", contexts.get(index));
        client = unleash::shutdown;
    }

    @Benchmark
    @OperationsPerInvocation(USERS)
    public int evaluate() {
        int count = 0;
        for (int index = 0; index < USERS; index++) {
            if (isOn.test(index)) count++;
        }
        return count;
    }

    @TearDown
    public void close() throws Exception {
        client.close();
    }
}
