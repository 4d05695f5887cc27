package flagsmesh;

import flagsmesh.internal.engine.Values;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.zip.CRC32;
import javax.net.ssl.SSLContext;

/** The valid options of a client. {@code query} names the namespace and the environment. */
record Settings(
        List<String> urls,
        String apiKey,
        String query,
        Path cache,
        String instance,
        boolean discover,
        boolean serverless,
        long remoteTimeoutMs,
        long reportIntervalMs,
        SSLContext sslContext) {
    static final String VERSION = "0.6.0";

    Settings {
        if (urls.isEmpty() || !urls.stream().allMatch(Settings::isNodeUrl)) {
            throw new IllegalArgumentException("urls must name nodes, such as http://127.0.0.1:8080, and not " + urls);
        }
        if (!apiKey.matches("\\p{Print}*"))
            throw new IllegalArgumentException("apiKey contains characters that no key has.");
        if (remoteTimeoutMs <= 0 || reportIntervalMs <= 0) {
            throw new IllegalArgumentException("remoteTimeout and reportInterval must be at least one millisecond.");
        }
    }

    /** Identifies the API key in the cache, or is empty if the options leave nothing for the key to select. */
    String keyDigest() {
        if (query.contains("namespace=") && query.contains("environment=")) return "";
        var checksum = new CRC32();
        checksum.update(Values.utf8(apiKey));
        return Long.toHexString(checksum.getValue());
    }

    static boolean isNodeUrl(String url) {
        try {
            return url.matches("https?://[^?#]+") && URI.create(url).getHost() != null;
        } catch (IllegalArgumentException error) {
            return false;
        }
    }
}
