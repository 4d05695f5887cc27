package flagsmesh;

import flagsmesh.internal.engine.Values;
import java.lang.reflect.Array;
import java.lang.reflect.InaccessibleObjectException;
import java.math.BigDecimal;
import java.net.InetAddress;
import java.net.URI;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.temporal.ChronoField;
import java.time.temporal.TemporalAccessor;
import java.time.temporal.TemporalAmount;
import java.util.Collection;
import java.util.Currency;
import java.util.Date;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.stream.IntStream;

/** Converts what programs hold to the values of JSON. */
final class JsonValues {
    /** Ends the conversion of a circular value. */
    private static final int DEPTH_MAX = 64;

    private static final List<Class<?>> TEXTS = List.of(
            CharSequence.class,
            Character.class,
            UUID.class,
            URI.class,
            Currency.class,
            ZoneId.class,
            TemporalAmount.class);

    private JsonValues() {}

    /** Never throws, although the collection of a closed session of Hibernate does. */
    static Object of(Object value) {
        try {
            return convert(value, 0);
        } catch (RuntimeException error) {
            return missing(value, error);
        }
    }

    private static Object convert(Object value, int depth) {
        if (value == null || value instanceof String || value instanceof Boolean) return value;
        if (depth > DEPTH_MAX) throw new IllegalArgumentException("the value is circular");
        if (value instanceof Number number) return number(number);
        if (value instanceof Optional<?> optional) return convert(optional.orElse(null), depth + 1);
        if (value instanceof Collection<?> items)
            return items.stream().map(item -> convert(item, depth + 1)).toList();
        if (value.getClass().isArray()) {
            return IntStream.range(0, Array.getLength(value))
                    .mapToObj(index -> convert(Array.get(value, index), depth + 1))
                    .toList();
        }
        if (value instanceof Record && !(value instanceof CharSequence)) return components(value, depth);
        if (!(value instanceof Map<?, ?> map)) return scalar(value);
        var converted = new HashMap<String, Object>();
        map.forEach((name, item) -> converted.put(
                name instanceof Enum<?> constant ? constant.name() : String.valueOf(name), convert(item, depth + 1)));
        return converted;
    }

    private static Object components(Object value, int depth) {
        var converted = new HashMap<String, Object>();
        try {
            for (var component : value.getClass().getRecordComponents()) {
                var accessor = component.getAccessor();
                accessor.setAccessible(true);
                converted.put(component.getName(), convert(accessor.invoke(value), depth + 1));
            }
            return converted;
        } catch (ReflectiveOperationException | InaccessibleObjectException error) {
            return missing(value, error);
        }
    }

    private static Object scalar(Object value) {
        if (value instanceof Enum<?> constant) return constant.name();
        if (value instanceof OptionalInt optional) return optional.isPresent() ? number(optional.getAsInt()) : null;
        if (value instanceof OptionalLong optional) return optional.isPresent() ? number(optional.getAsLong()) : null;
        if (value instanceof OptionalDouble optional) return number(optional.orElse(Double.NaN));
        if (value instanceof LocalDateTime time)
            return time.toInstant(ZoneOffset.UTC).toString();
        if (value instanceof TemporalAccessor time) {
            return (time.isSupported(ChronoField.INSTANT_SECONDS) ? Instant.from(time) : time).toString();
        }
        if (value instanceof Date date)
            return Instant.ofEpochMilli(date.getTime()).toString();
        if (value instanceof Locale locale) return locale.toLanguageTag();
        if (value instanceof InetAddress address) return address.getHostAddress();
        return TEXTS.stream().anyMatch(type -> type.isInstance(value))
                ? value.toString()
                : missing(value, "unsupported type");
    }

    /** Keeps the digits of a large id, which a double would round. */
    private static Object number(Number number) {
        // The double of 0.1f is not 0.1.
        double near = number instanceof Float ? Double.parseDouble(number.toString()) : number.doubleValue();
        if (!Double.isFinite(near)) return null;
        if (number instanceof Double || number instanceof Float || Math.abs(near) <= Values.SAFE_INTEGER_MAX)
            return near;
        return number instanceof BigDecimal decimal
                ? decimal.stripTrailingZeros().toPlainString()
                : number.toString();
    }

    static Object missing(Object value, Object cause) {
        Log.warnOnce(
                "a value has no form in JSON, and counts as missing",
                value.getClass().getName(),
                cause);
        return null;
    }
}
