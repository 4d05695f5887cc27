package flagsmesh.internal.engine;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/** Compiled flags. A ruleset never changes after its creation, so that evaluations need no lock. */
public final class Ruleset {
    public static final List<String> KINDS = List.of("flag", "segment");

    private static final int CHAIN_MAX = 16;
    private static final List<String> NESTED = List.of("prerequisites", "rules", "if", "all", "any", "not");

    /** Identifies a flag or a segment. */
    public record Name(String kind, String key) {
        public boolean isFlag() {
            return kind.equals("flag");
        }
    }

    final Tallies tallies;
    final LongSupplier clock;
    private final Map<Name, JsonObject> definitions = new HashMap<>();
    private final Map<Name, Set<Name>> references = new HashMap<>();
    private final Map<String, Flag> flags = new HashMap<>();
    private final Map<String, Conditions.Segment> segments = new HashMap<>();
    private final Set<String> changedFlags = new TreeSet<>();

    public Ruleset(Tallies tallies, LongSupplier clock) {
        this.tallies = tallies;
        this.clock = clock;
    }

    /** Compiles what differs from {@code previous}, and everything that refers to it. */
    public Ruleset(Ruleset previous, Map<Name, JsonObject> next) {
        this(previous.tallies, previous.clock);
        definitions.putAll(next);
        references.putAll(previous.references);
        flags.putAll(previous.flags);
        segments.putAll(previous.segments);
        var changed = new HashSet<>(previous.definitions.keySet());
        changed.addAll(next.keySet());
        changed.removeIf(name -> Objects.equals(previous.definitions.get(name), next.get(name)));
        for (Name name : changed) {
            var named = new HashSet<Name>();
            collectReferences(next.get(name), named);
            references.compute(name, (same, earlier) -> named.isEmpty() ? null : named);
        }
        addDependents(changed);
        for (Name name : changed) {
            if (name.isFlag()) changedFlags.add(name.key);
            (name.isFlag() ? flags : segments).remove(name.key);
        }
        changedFlags.forEach(this::compiledFlag);
    }

    public Map<Name, JsonObject> definitions() {
        return Collections.unmodifiableMap(definitions);
    }

    /** Returns the flags whose results can differ from those of the previous ruleset. */
    public List<String> changedFlags() {
        return List.copyOf(changedFlags);
    }

    public List<String> remoteFlags() {
        return flags.keySet().stream()
                .filter(key -> flags.get(key).needsNode())
                .sorted()
                .toList();
    }

    /** Returns null for an unknown key. */
    public Flag flag(String key) {
        return flags.get(key);
    }

    Flag referencedFlag(String key) {
        return isEndless(new Name("flag", key)) ? null : compiledFlag(key);
    }

    Conditions.Segment referencedSegment(String key) {
        var name = new Name("segment", key);
        if (!definitions.containsKey(name) || isEndless(name)) return null;
        if (!segments.containsKey(key)) segments.put(key, new Conditions(this).compileSegment(definitions.get(name)));
        return segments.get(key);
    }

    private Flag compiledFlag(String key) {
        JsonObject definition = definitions.get(new Name("flag", key));
        if (definition != null && !flags.containsKey(key)) flags.put(key, new FlagCompiler(definition, this).compile());
        return flags.get(key);
    }

    /** Returns whether a chain of references of the same kind is circular or too long. */
    private boolean isEndless(Name start) {
        Set<Name> level = Set.of(start);
        for (int depth = 0; depth < CHAIN_MAX && !level.isEmpty(); depth++) {
            level = level.stream()
                    .flatMap(name -> references.getOrDefault(name, Set.of()).stream())
                    .filter(name -> name.kind.equals(start.kind))
                    .collect(Collectors.toSet());
        }
        return !level.isEmpty();
    }

    private void addDependents(Set<Name> names) {
        int known = 0;
        while (known < names.size()) {
            known = names.size();
            references.forEach((name, named) -> {
                if (named.stream().anyMatch(names::contains)) names.add(name);
            });
        }
    }

    private static void collectReferences(JsonElement part, Set<Name> found) {
        if (part instanceof JsonArray items) items.forEach(item -> collectReferences(item, found));
        if (!(part instanceof JsonObject object)) return;
        for (String kind : KINDS) {
            if (Json.value(object.get(kind)) instanceof String key) found.add(new Name(kind, key));
        }
        for (String name : NESTED) collectReferences(object.get(name), found);
    }
}
