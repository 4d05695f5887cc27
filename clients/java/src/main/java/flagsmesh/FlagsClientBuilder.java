package flagsmesh;

import java.net.InetAddress;
import java.net.URLEncoder;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;

/** The options of a client. Only {@link #urls} is required. */
public final class FlagsClientBuilder {
    private List<String> urls = List.of();
    private final Map<String, String> scope = new TreeMap<>();
    private String apiKey = "";
    private Path cache;
    private String instance;
    private boolean discover = true;
    private boolean serverless;
    private Duration timeout = Duration.ofSeconds(5);
    private Duration remoteTimeout = Duration.ofMillis(250);
    private Duration reportInterval = Duration.ofMinutes(1);
    private SSLContext sslContext;

    FlagsClientBuilder() {}

    /** Sets nodes or a load balancer. One reachable URL is sufficient, because nodes name each other. */
    public FlagsClientBuilder urls(String... urls) {
        this.urls = Stream.of(String.join(",", urls).split(","))
                .map(url -> url.strip().replaceFirst("/+$", ""))
                .toList();
        return this;
    }

    /** Sets a key with the role {@code evaluate}. */
    public FlagsClientBuilder apiKey(String apiKey) {
        this.apiKey = apiKey == null ? "" : apiKey.strip();
        return this;
    }

    /** The default is the only namespace of the key, or {@code default}. */
    public FlagsClientBuilder namespace(String namespace) {
        scope.put("namespace", namespace);
        return this;
    }

    /** The default is the only environment of the key, or {@code default}. */
    public FlagsClientBuilder environment(String environment) {
        scope.put("environment", environment);
        return this;
    }

    /** Sets a file from which the client starts if no node responds. Processes can share it. */
    public FlagsClientBuilder cache(Path cache) {
        this.cache = cache == null ? null : cache.toAbsolutePath();
        return this;
    }

    /** Sets the name in receipts, by default the host name. The client adds the process id. */
    public FlagsClientBuilder instance(String instance) {
        this.instance = instance;
        return this;
    }

    /** With false, the client uses only the given URLs. */
    public FlagsClientBuilder discover(boolean discover) {
        this.discover = discover;
        return this;
    }

    /** For functions. Opens no stream: call {@code refresh} before each request, and {@code flush} after it. */
    public FlagsClientBuilder serverless(boolean serverless) {
        this.serverless = serverless;
        return this;
    }

    /** Limits the wait for the first node. The default is 5 seconds. */
    public FlagsClientBuilder timeout(Duration timeout) {
        this.timeout = timeout;
        return this;
    }

    /** Limits the wait for a node that evaluates one of {@link Status#remoteFlags}. The default is 250 ms. */
    public FlagsClientBuilder remoteTimeout(Duration remoteTimeout) {
        this.remoteTimeout = remoteTimeout;
        return this;
    }

    /** Sets the maximum time between reports of usage and events. The default is one minute. */
    public FlagsClientBuilder reportInterval(Duration reportInterval) {
        this.reportInterval = reportInterval;
        return this;
    }

    /** Replaces the trust store of the JVM. */
    public FlagsClientBuilder sslContext(SSLContext sslContext) {
        this.sslContext = sslContext;
        return this;
    }

    /**
     * Returns a client when a node has sent the flags, at the latest after the timeout. It then continues to try.
     *
     * @throws IllegalArgumentException for invalid options
     */
    public FlagsClient connect() {
        String query = scope.entrySet().stream()
                .filter(entry -> entry.getValue() != null && !entry.getValue().isEmpty())
                .map(entry -> entry.getKey() + "=" + URLEncoder.encode(entry.getValue(), StandardCharsets.UTF_8))
                .collect(Collectors.joining("&"));
        var settings = new Settings(
                urls,
                apiKey,
                query,
                cache,
                instance == null ? hostName() : instance,
                discover,
                serverless,
                remoteTimeout.toMillis(),
                reportInterval.toMillis(),
                sslContext);
        var store = new Store(System::currentTimeMillis);
        var session = new Session(settings, store);
        session.start(timeout.toMillis());
        return new FlagsClient(store, session);
    }

    private static String hostName() {
        try {
            return InetAddress.getLocalHost().getHostName();
        } catch (UnknownHostException error) {
            return System.getenv().getOrDefault("HOSTNAME", "java");
        }
    }
}
