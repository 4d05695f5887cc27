package flagsmesh;

import com.google.gson.Gson;
import com.google.gson.JsonDeserializer;
import com.google.gson.JsonPrimitive;
import com.google.gson.JsonSerializer;
import com.google.gson.annotations.SerializedName;
import flagsmesh.internal.engine.Json;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.Period;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;

/** Converts a flag's value to one of the application's types. */
final class ObjectDecoder {
    private static final Map<Class<?>, Function<String, ?>> PARSERS = Map.of(
            Duration.class, Duration::parse,
            Period.class, Period::parse,
            Instant.class, Instant::parse,
            LocalDate.class, LocalDate::parse,
            LocalTime.class, LocalTime::parse,
            LocalDateTime.class, LocalDateTime::parse,
            OffsetDateTime.class, OffsetDateTime::parse,
            ZonedDateTime.class, ZonedDateTime::parse,
            ZoneId.class, ZoneId::of);
    private static final Gson GSON = createGson();

    private ObjectDecoder() {}

    /** Returns the fallback, and logs why, if the value does not fit. */
    static <T> T decode(String key, Object value, Class<T> type, T fallback) {
        try {
            T decoded = GSON.fromJson(GSON.toJson(value), type);
            if (value instanceof Map<?, ?> properties) warnOfSkippedDefaults(key, properties, type);
            return decoded;
        } catch (RuntimeException | AssertionError error) {
            // Before 2.10, Gson throws AssertionError for records.
            return mismatch(key, error, fallback);
        }
    }

    static <T> T mismatch(String key, Object cause, T fallback) {
        Log.warnOnce("a flag's value does not fit the requested type, so its default applies", key, cause);
        return fallback;
    }

    private static Gson createGson() {
        // Double.toString would turn the id 12345678 into 1.2345678E7.
        JsonSerializer<Double> digits = (number, type, context) ->
                new JsonPrimitive(number % 1 == 0 ? BigDecimal.valueOf(number).toBigInteger() : number);
        var builder = Json.GSON.newBuilder().registerTypeAdapter(Double.class, digits);
        PARSERS.forEach((parsed, parse) -> {
            JsonDeserializer<?> fromText = (json, type, context) -> parse.apply(json.getAsString());
            builder.registerTypeAdapter(parsed, fromText);
        });
        return builder.create();
    }

    /** Gson bypasses constructors with parameters, such as that of a Kotlin data class, and so their defaults. */
    private static void warnOfSkippedDefaults(String key, Map<?, ?> properties, Class<?> type) {
        boolean isConstructed = type.isRecord()
                || Stream.of(type.getDeclaredConstructors()).anyMatch(one -> one.getParameterCount() == 0);
        for (Field field : type.getDeclaredFields()) {
            if (Modifier.isStatic(field.getModifiers()) || Modifier.isTransient(field.getModifiers())) continue;
            var renamed = field.getAnnotation(SerializedName.class);
            String name = renamed == null ? field.getName() : renamed.value();
            if (properties.get(name) instanceof Map<?, ?> inner) warnOfSkippedDefaults(key, inner, field.getType());
            if (!isConstructed && !properties.containsKey(name))
                Log.warnOnce(
                        "a missing property is 0 or null, because its class has no default constructor", key, field);
        }
    }
}
