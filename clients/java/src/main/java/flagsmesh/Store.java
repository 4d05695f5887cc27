package flagsmesh;

import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import flagsmesh.internal.engine.Json;
import flagsmesh.internal.engine.Ruleset;
import flagsmesh.internal.engine.Ruleset.Name;
import flagsmesh.internal.engine.Tallies;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/** The flags of a client. One thread at a time changes them. */
final class Store {
    private static final int FORMAT = 1;
    private static final int STAMP_DIGITS = 32;
    private static final String NO_POSITION = "none";

    /** {@code root} is null until the client has flags. */
    record Snapshot(Ruleset ruleset, String root, String position) {}

    final Tallies tallies = new Tallies();
    final Notifier notifier = new Notifier();
    final Listeners<List<String>> listeners = new Listeners<>(notifier, Store::union);
    volatile Snapshot current;

    Store(LongSupplier clock) {
        current = new Snapshot(new Ruleset(tallies, clock), null, NO_POSITION);
    }

    /** Applies a whole ruleset or a change. Throws for other content. */
    void take(JsonObject document) {
        if (!document.has("flags") || !document.has("root"))
            throw new JsonParseException("The response is not a ruleset.");
        if (Json.number(document, "format", FORMAT) > FORMAT)
            throw new JsonParseException("The ruleset has a newer format. Upgrade the client.");
        var ruleset = new Ruleset(current.ruleset, definitionsAfter(document));
        current = new Snapshot(ruleset, Json.text(document, "root", ""), Json.text(document, "position", NO_POSITION));
        if (!ruleset.changedFlags().isEmpty()) listeners.call(ruleset.changedFlags());
    }

    private Map<Name, JsonObject> definitionsAfter(JsonObject document) {
        var definitions =
                new HashMap<Name, JsonObject>(document.has("removed") ? current.ruleset.definitions() : Map.of());
        String ahead = Json.text(document, "ahead", null);
        for (String kind : Ruleset.KINDS) {
            for (String key : Json.texts(Json.object(document, "removed"), kind + "s"))
                definitions.remove(new Name(kind, key));
            for (JsonObject sent : Json.objects(document, kind + "s")) {
                var name = new Name(kind, sent.get("key").getAsString());
                // The write that the node lacks can have deleted a flag.
                String ofAbsent = name.isFlag() ? ahead : "";
                String own = definitions.containsKey(name) ? stampOf(definitions.get(name)) : ofAbsent;
                if (ahead == null || stampOf(sent).compareTo(own) >= 0) definitions.put(name, sent);
            }
        }
        return definitions;
    }

    private static List<String> union(List<String> earlier, List<String> later) {
        return Stream.concat(earlier.stream(), later.stream()).distinct().toList();
    }

    private static String stampOf(JsonObject definition) {
        String version = Json.text(definition, "version", "");
        return version.substring(0, Math.min(version.length(), STAMP_DIGITS));
    }
}
