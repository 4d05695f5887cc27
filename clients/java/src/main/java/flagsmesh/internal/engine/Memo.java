package flagsmesh.internal.engine;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/** The results of the flags and segments to which one evaluation has referred. Most evaluations have none. */
public final class Memo {
    private Map<Object, Object> results;

    <T> T once(Object part, Class<T> type, Supplier<T> evaluate) {
        if (results == null) results = new HashMap<>();
        if (!results.containsKey(part)) results.put(part, evaluate.get());
        return type.cast(results.get(part));
    }

    public List<Outcome> outcomes() {
        if (results == null) return List.of();
        return results.values().stream()
                .filter(Outcome.class::isInstance)
                .map(Outcome.class::cast)
                .toList();
    }
}
