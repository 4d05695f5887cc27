package flagsmesh;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import flagsmesh.internal.engine.Json;
import flagsmesh.internal.engine.Values;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.net.ProxySelector;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpHeaders;
import java.net.http.HttpRequest;
import java.net.http.HttpTimeoutException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.zip.GZIPInputStream;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLParameters;

/** Sends requests to nodes. It follows no redirects, which could send the key to another host. */
final class Transport {
    private static final int INSTANCE_CHARACTERS_MAX = 55;
    private static final long RETRY_SECONDS_MAX = 60;

    /** A POST if it has a body. The timeout is the time without progress. */
    record Request(String path, long timeoutMs, String body, Map<String, String> headers) {
        Request(String path, long timeoutMs, String body) {
            this(path, timeoutMs, body, Map.of());
        }
    }

    record Response(int status, HttpHeaders headers, TimedBody body) implements AutoCloseable {
        InputStream content() throws IOException {
            return headers.allValues("content-encoding").contains("gzip") ? new GZIPInputStream(body, 16 << 10) : body;
        }

        /** Returns null for the status 304. */
        JsonObject json() throws IOException {
            var text = new String(content().readAllBytes(), StandardCharsets.UTF_8);
            return status == 304 ? null : JsonParser.parseString(text).getAsJsonObject();
        }

        @Override
        public void close() {
            body.close();
        }
    }

    record Answer(int status, HttpHeaders headers, JsonObject json) {
        boolean isStale() {
            return headers.firstValue("flags-stale").isPresent();
        }
    }

    private final Settings settings;
    private final Threads threads;
    private final ProxySelector proxies =
            Objects.requireNonNullElse(ProxySelector.getDefault(), HttpClient.Builder.NO_PROXY);
    private final Addresses addresses = new Addresses(proxies);
    /** By the host name that TLS verifies, which is empty if the URL contains it. */
    private final Map<String, Threads.Http> clients = new HashMap<>();

    private final String instance;

    Transport(Settings settings, Threads threads) {
        this.settings = settings;
        this.threads = threads;
        String name = URLEncoder.encode(settings.instance(), StandardCharsets.UTF_8);
        instance = name.substring(0, Math.min(name.length(), INSTANCE_CHARACTERS_MAX)) + ":"
                + ProcessHandle.current().pid();
        // Loading the trust store is slow, and must not count toward the first request's timeout.
        CompletableFuture.runAsync(() -> client(""), threads.executor).join();
    }

    static InterruptedIOException interrupted() {
        Thread.currentThread().interrupt();
        return new InterruptedIOException();
    }

    Answer send(String node, Request request) throws NodeException {
        try (Response response = open(node, request)) {
            return new Answer(response.status, response.headers, response.json());
        } catch (IOException | RuntimeException error) {
            throw NodeException.of(node, error);
        }
    }

    /** Enforces the timeout itself: HttpClient's timer dies with its thread, and cuts streams off since Java 26. */
    Response open(String node, Request request) throws IOException {
        var body = new TimedBody(request.timeoutMs);
        var pending = threads.executor.submit(() -> exchange(node, request, body));
        Response response = null;
        try {
            response = pending.get(request.timeoutMs, TimeUnit.MILLISECONDS);
            return response;
        } catch (ExecutionException failure) {
            throw NodeException.of(node, failure.getCause());
        } catch (TimeoutException timeout) {
            throw new HttpTimeoutException("the node does not respond in time");
        } catch (InterruptedException interrupt) {
            throw interrupted();
        } finally {
            if (response == null) {
                pending.cancel(true);
                body.close();
            }
        }
    }

    private Response exchange(String node, Request request, TimedBody body) throws IOException, InterruptedException {
        URI named = URI.create(node + request.path + "?" + settings.query());
        URI target = addresses.resolve(named);
        try {
            String serverName = target.equals(named) ? "" : named.getHost().replaceFirst("\\.$", "");
            var received = client(serverName).send(prepare(target, request), head -> body);
            var response = new Response(received.statusCode(), received.headers(), body);
            if (response.status < 300 || response.status == 304 && request.body == null) return response;
            throw rejection(node, response);
        } catch (IOException | InterruptedException failure) {
            boolean isReachable = failure instanceof NodeException && target.equals(named);
            if (!isReachable && !threads.executor.isShutdown()) addresses.probe(named);
            throw failure;
        }
    }

    private synchronized HttpClient client(String serverName) {
        Threads.Http http = clients.get(serverName);
        if (http != null && http.isAlive()) return http.client();
        if (http != null) Log.warn("replacing the HTTP client, because its thread died", http.selectors());
        // With HTTP/2, a new stream would reuse the connection to a node that hangs.
        var builder =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).proxy(proxies);
        if (settings.sslContext() != null) builder.sslContext(settings.sslContext());
        if (!serverName.isEmpty()) {
            var parameters = new SSLParameters();
            parameters.setServerNames(List.of(new SNIHostName(serverName)));
            builder.sslParameters(parameters);
        }
        http = threads.build(builder);
        clients.put(serverName, http);
        return http.client();
    }

    private HttpRequest prepare(URI target, Request request) {
        var builder = HttpRequest.newBuilder(target)
                .header("user-agent", "flags-mesh-java/" + Settings.VERSION)
                .header("flags-instance", instance)
                .header("content-type", "application/json")
                .header("accept-encoding", "gzip");
        request.headers.forEach(builder::header);
        if (!settings.apiKey().isEmpty()) builder.header("x-api-key", settings.apiKey());
        if (request.body != null) builder.POST(HttpRequest.BodyPublishers.ofByteArray(Values.utf8(request.body)));
        return builder.build();
    }

    private static NodeException rejection(String node, Response response) {
        String detail;
        try (response) {
            detail = Json.text(response.json(), "detail", "");
        } catch (IOException | RuntimeException pageOfProxy) {
            detail = "";
        }
        String seconds = response.headers
                .firstValue("retry-after")
                .filter(text -> text.matches("\\d{1,9}"))
                .orElse("0");
        long retryMs = Math.min(Long.parseLong(seconds), RETRY_SECONDS_MAX) * 1000;
        return new NodeException(
                (node + " returns " + response.status + ". " + detail).strip(), response.status, retryMs);
    }
}
