package flagsmesh;

import java.util.HashMap;
import java.util.Map;

/**
 * The attributes of a user or another subject. A context is immutable, so threads can share it.
 *
 * <p>Values can be strings, numbers, booleans, enums, UUIDs, the types of {@code java.time}, and collections, arrays,
 * maps, records and optionals of them. A time without a zone is in UTC. Other values count as missing, with a warning.
 */
public final class Context {
    private static final String KEY = "targetingKey";
    private static final Context EMPTY = new Context(new HashMap<>());

    final Map<String, Object> attributes;

    private Context(Map<String, Object> attributes) {
        this.attributes = attributes;
    }

    /** Returns the context without a user. */
    public static Context empty() {
        return EMPTY;
    }

    /** Returns the context of the user with this id. */
    public static Context of(Object targetingKey) {
        return EMPTY.with(KEY, targetingKey);
    }

    /** Returns a context with these attributes, of which {@code targetingKey} identifies the user. */
    public static Context of(Map<String, ?> attributes) {
        var converted = new HashMap<String, Object>();
        if (attributes != null) attributes.forEach((name, value) -> converted.put(name, convert(name, value)));
        return new Context(converted);
    }

    /** Returns a copy with a further attribute. */
    public Context with(String name, Object value) {
        var copy = new HashMap<>(attributes);
        copy.put(name, convert(name, value));
        return new Context(copy);
    }

    private static Object convert(String name, Object value) {
        Object converted = JsonValues.of(value);
        return value instanceof Record && converted instanceof Map && KEY.equals(name)
                ? JsonValues.missing(value, "not an id")
                : converted;
    }

    /** Nodes reject a {@code targetingKey} of null. */
    Map<String, Object> forRequest() {
        var present = new HashMap<>(attributes);
        present.remove(KEY, null);
        return present;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Context context && attributes.equals(context.attributes);
    }

    @Override
    public int hashCode() {
        return attributes.hashCode();
    }

    @Override
    public String toString() {
        return attributes.toString();
    }
}
