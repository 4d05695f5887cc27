package service;

import com.google.gson.Gson;
import dev.openfeature.sdk.ImmutableContext;
import dev.openfeature.sdk.MutableTrackingEventDetails;
import dev.openfeature.sdk.OpenFeatureAPI;
import dev.openfeature.sdk.Structure;
import dev.openfeature.sdk.Value;
import dev.openfeature.sdk.exceptions.OpenFeatureError;
import flagsmesh.Context;
import flagsmesh.Evaluation;
import flagsmesh.FlagsClient;
import flagsmesh.Status;
import flagsmesh.openfeature.FlagsMeshProvider;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RestController;

/** The service of the contract, with Spring Boot. See test/e2e/clients/README.md. */
@SpringBootApplication(proxyBeanMethods = false)
@RestController
public class ClientService {
    record Options(
            String[] urls,
            String apiKey,
            String namespace,
            String environment,
            String cache,
            Boolean discover,
            boolean serverless,
            long remoteTimeoutMs) {}

    record Body(
            String flag, String event, Map<String, Object> context, BigDecimal value, String type, Object fallback) {
        ImmutableContext user() {
            return new ImmutableContext(Structure.mapToStructure(context).asMap());
        }
    }

    private final FlagsClient flags;
    private final Semaphore unblocked = new Semaphore(0);
    private final ConfigurableApplicationContext spring;
    private final OpenFeatureAPI api = OpenFeatureAPI.getInstance();
    private final List<String> changed = new CopyOnWriteArrayList<>();

    ClientService(FlagsClient flags, ConfigurableApplicationContext spring) {
        this.spring = spring;
        this.flags = flags;
        flags.onChange(
                keys -> keys.stream().filter(key -> key.endsWith("-export")).forEach(this::print));
        api.onProviderConfigurationChanged(event -> changed.addAll(event.getFlagsChanged()));
    }

    public static void main(String[] arguments) {
        String[] address = arguments[0].split(":");
        SpringApplication.run(
                ClientService.class,
                "--server.address=" + address[0],
                "--server.port=" + address[1],
                "--server.tomcat.keep-alive-timeout=10m");
    }

    @Bean
    static FlagsClient flags() {
        var options = new Gson().fromJson(System.getenv("CLIENT_OPTIONS"), Options.class);
        return FlagsClient.builder()
                .urls(options.urls)
                .apiKey(options.apiKey)
                .namespace(options.namespace)
                .environment(options.environment)
                .cache(options.cache == null ? null : Path.of(options.cache))
                .discover(!Boolean.FALSE.equals(options.discover))
                .serverless(options.serverless)
                .remoteTimeout(Duration.ofMillis(options.remoteTimeoutMs))
                .reportInterval(Duration.ofSeconds(1))
                .connect();
    }

    private void print(String key) {
        System.out.println(ProcessHandle.current().pid() + " " + key + " " + flags.isEnabled(key, Context.of("ann")));
    }

    @PostMapping("/evaluate")
    Evaluation evaluate(@RequestBody Body body) {
        Evaluation evaluation = flags.evaluate(body.flag, Context.of(body.context));
        try {
            if (evaluation.value() instanceof Map<?, ?> object) object.clear();
            return evaluation;
        } catch (UnsupportedOperationException unmodifiable) {
            return evaluation;
        }
    }

    @PostMapping("/track")
    void track(@RequestBody Body body) {
        flags.track(body.event, Context.of(body.context), body.value);
    }

    @PostMapping("/status")
    Map<String, String> status() {
        Status now = flags.status();
        return Map.of(
                "state",
                now.state().name().toLowerCase(Locale.ROOT),
                "node",
                String.valueOf(now.node()),
                "error",
                Objects.toString(now.error(), ""),
                "warning",
                Objects.toString(now.warning(), ""));
    }

    @PostMapping("/call")
    Evaluation call(@RequestBody Body body) {
        flags.refresh();
        try {
            return evaluate(body);
        } finally {
            flags.flush();
        }
    }

    @PostMapping("/close")
    void closeClient() {
        flags.close();
    }

    @PostMapping("/fault/listener")
    void addFailingListener() {
        flags.onChange(keys -> throwUnchecked(new SQLException() {
            @Override
            public String getMessage() {
                throw new IllegalStateException();
            }
        }));
        flags.onChange(keys -> throwUnchecked(new SQLException("The database is down.")));
    }

    /** Throws a checked exception without declaring it, as Kotlin does. */
    @SuppressWarnings("unchecked")
    private static <T extends Throwable> void throwUnchecked(Throwable error) throws T {
        throw (T) error;
    }

    @PostMapping("/fault/block")
    void addBlockingListener() {
        flags.onChange(keys -> {
            if (keys.contains("block")) unblocked.acquireUninterruptibly();
        });
    }

    @PostMapping("/fault/unblock")
    void unblockListener() {
        unblocked.release();
    }

    @PostMapping("/fault/interrupt")
    void interruptThreads() {
        for (Thread thread : Thread.getAllStackTraces().keySet()) {
            if (thread.getName().matches("flags-mesh|HttpClient.*")) thread.interrupt();
        }
    }

    /** Stops Tomcat meanwhile, because its own threads do not survive a full heap. */
    @PostMapping("/fault/memory")
    void runOutOfMemory() {
        CompletableFuture.runAsync(() -> {
            spring.stop();
            fillHeap();
            spring.start();
            System.out.println("memory is back");
        });
    }

    /** Keeps the heap full for several heartbeats and reports. */
    private static void fillHeap() {
        Object[] chain = null;
        int size = 1 << 16;
        long endNanos = System.nanoTime() + Duration.ofSeconds(4).toNanos();
        while (size > 0 || System.nanoTime() < endNanos) {
            try {
                chain = new Object[] {chain, new byte[size]};
            } catch (OutOfMemoryError full) {
                size /= 64;
            }
        }
    }

    @PostMapping("/provider/start")
    Map<String, Boolean> startProvider() {
        try {
            api.setProviderAndWait(new FlagsMeshProvider(flags));
            return Map.of("started", true);
        } catch (OpenFeatureError error) {
            return Map.of("started", false);
        }
    }

    @PostMapping("/provider/status")
    Map<String, Object> providerStatus() {
        return Map.of("status", api.getClient().getProviderState(), "changed", changed);
    }

    @PostMapping("/provider/evaluate")
    Map<String, Object> providerEvaluate(@RequestBody Body body) {
        var client = api.getClient();
        var fallback = Value.objectToValue(body.fallback);
        var details =
                switch (body.type) {
                    case "String" -> client.getStringDetails(body.flag, fallback.asString(), body.user());
                    case "Integer" -> client.getIntegerDetails(body.flag, fallback.asInteger(), body.user());
                    case "Float" -> client.getDoubleDetails(body.flag, fallback.asDouble(), body.user());
                    case "Object" -> client.getObjectDetails(body.flag, fallback, body.user());
                    default -> client.getBooleanDetails(body.flag, fallback.asBoolean(), body.user());
                };
        Object value = details.getValue();
        // JSON would hide the type of a whole number.
        var metadata = new HashMap<>(details.getFlagMetadata().asUnmodifiableMap());
        metadata.put("tier", details.getFlagMetadata().getDouble("tier"));
        return Map.of(
                "value", value instanceof Value object ? object.asStructure().asObjectMap() : value,
                "variant", Objects.toString(details.getVariant(), ""),
                "reason", details.getReason(),
                "errorCode", Objects.toString(details.getErrorCode(), ""),
                "flagMetadata", metadata);
    }

    @PostMapping("/provider/track")
    void providerTrack(@RequestBody Body body) {
        api.getClient().track(body.event, body.user(), new MutableTrackingEventDetails(body.value));
    }

    @PostMapping("/provider/stop")
    void stopProvider() {
        api.shutdown();
    }
}
