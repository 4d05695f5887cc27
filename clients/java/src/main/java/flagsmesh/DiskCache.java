package flagsmesh;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import flagsmesh.internal.engine.Json;
import flagsmesh.internal.engine.Values;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Map;

/** Keeps the flags for the next start, if the client has a file for them. */
final class DiskCache {
    private final Path path;
    private final String scope;
    private final String keyDigest;
    private final Store store;
    private Store.Snapshot saved;

    DiskCache(Settings settings, Store store) {
        path = settings.cache();
        scope = settings.query();
        keyDigest = settings.keyDigest();
        this.store = store;
        if (path != null && Files.exists(path)) restore(!settings.apiKey().isEmpty());
        saved = store.current;
    }

    private void restore(boolean hasKey) {
        try {
            JsonObject document = JsonParser.parseString(Files.readString(path)).getAsJsonObject();
            if (!scope.equals(Json.text(document, "requested", null)))
                throw new IOException("it belongs to another namespace or environment");
            // Caches from earlier releases have no digest.
            if (!keyDigest.equals(Json.text(document, "keyDigest", keyDigest)))
                throw new IOException(
                        "it was written with another API key. Set namespace and environment to keep it when keys change");
            store.take(document);
            if (hasKey && !keyDigest.equals(Json.text(document, "keyDigest", "")))
                Log.warn("using a cache that may belong to another API key's environment or namespace", path);
        } catch (IOException | RuntimeException error) {
            Log.warn("cannot read the cache of flags " + path, error);
        }
    }

    /** Replaces the file in one step. Only its owner can read it, because rules can contain user ids. */
    synchronized void save() {
        Store.Snapshot held = store.current;
        if (path == null || held.equals(saved)) return;
        saved = held;
        var flags = new JsonArray();
        var segments = new JsonArray();
        held.ruleset().definitions().forEach((name, definition) -> (name.isFlag() ? flags : segments).add(definition));
        var document = Map.of(
                "requested",
                scope,
                "keyDigest",
                keyDigest,
                "root",
                held.root(),
                "position",
                held.position(),
                "flags",
                flags,
                "segments",
                segments);
        try {
            if (!Files.isDirectory(path.getParent())) Files.createDirectories(path.getParent());
            Path fresh = Files.createTempFile(path.getParent(), path.getFileName() + ".", "");
            try {
                Files.move(
                        Files.write(fresh, Values.utf8(Json.GSON.toJson(document))),
                        path,
                        StandardCopyOption.ATOMIC_MOVE);
            } finally {
                Files.deleteIfExists(fresh);
            }
        } catch (IOException error) {
            Log.warn("cannot write the cache of flags " + path, error);
        }
    }
}
