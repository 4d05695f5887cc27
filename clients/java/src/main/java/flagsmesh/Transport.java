package flagsmesh;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import flagsmesh.internal.engine.Json;
import flagsmesh.internal.engine.Values;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpHeaders;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.zip.GZIPInputStream;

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

    record Answer(HttpHeaders headers, JsonObject json) {
        boolean isStale() {
            return headers.firstValue("flags-stale").isPresent();
        }
    }

    private final Settings settings;
    private final HttpClient client;
    private final String instance;

    Transport(Settings settings, Threads threads) {
        this.settings = settings;
        // With HTTP/2, a new stream would reuse the connection to a node that hangs.
        var builder = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1);
        client = threads.build(settings.sslContext() == null ? builder : builder.sslContext(settings.sslContext()));
        String name = URLEncoder.encode(settings.instance(), StandardCharsets.UTF_8);
        instance = name.substring(0, Math.min(name.length(), INSTANCE_CHARACTERS_MAX)) + ":"
                + ProcessHandle.current().pid();
    }

    static InterruptedIOException interrupted() {
        Thread.currentThread().interrupt();
        return new InterruptedIOException();
    }

    Answer send(String node, Request request) throws NodeException {
        try (Response response = open(node, request)) {
            return new Answer(response.headers, response.json());
        } catch (IOException | RuntimeException error) {
            throw NodeException.of(node, error);
        }
    }

    Response open(String node, Request request) throws IOException {
        try {
            var received = client.send(prepare(node, request), HttpResponse.BodyHandlers.ofPublisher());
            var response = new Response(received.statusCode(), received.headers(), new TimedBody(request.timeoutMs));
            received.body().subscribe(response.body);
            if (response.status >= 300 && response.status != 304) throw rejection(node, response);
            return response;
        } catch (InterruptedException interrupt) {
            throw interrupted();
        }
    }

    private HttpRequest prepare(String node, Request request) {
        var builder = HttpRequest.newBuilder(URI.create(node + request.path + "?" + settings.query()))
                .timeout(Duration.ofMillis(request.timeoutMs))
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
