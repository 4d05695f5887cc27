package flagsmesh.internal.engine;

import com.google.gson.JsonObject;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;

/** Assigns subjects to buckets from 0 to below 10,000. {@code subject} returns null for a context without one. */
record Buckets(Function<Map<?, ?>, String> subject, ToDoubleFunction<String> bucket, WithoutSubject withoutSubject) {
    private static final int COUNT = 10_000;
    private static final int UNLEASH_VARIANT_SEED = 86_028_157;

    enum WithoutSubject {
        FIRST_WEIGHT,
        LAST_WEIGHT,
        FALLTHROUGH
    }

    /** Throws for an unknown algorithm. */
    static Buckets compile(JsonObject bucketing, String flagKey, LongSupplier clock) {
        String algorithm = Json.text(bucketing, "algorithm", "flags");
        String salt = Json.text(bucketing, "salt", flagKey);
        return switch (algorithm) {
            case "flags" -> own(bucketing, flagKey, 0);
            case "flagd" -> flagd(bucketing, salt);
            case "goff" -> goff(bucketing, salt);
            case "launchdarkly" -> launchDarkly(bucketing, Json.text(bucketing, "salt", flagKey + "." + flagKey));
            case "unleash", "unleashVariants" -> unleash(bucketing, salt, !algorithm.equals("unleash"), clock);
            default -> throw new IllegalArgumentException(algorithm);
        };
    }

    static Buckets own(JsonObject bucketing, String flagKey, int seed) {
        Object names = Objects.requireNonNullElse(Json.value(bucketing.get("bucketBy")), "targetingKey");
        var reads = Values.items(names).stream()
                .map(name -> Values.attribute((String) name))
                .toList();
        String suffix = ":" + Json.text(bucketing, "salt", flagKey);
        Function<Map<?, ?>, String> subject = context -> {
            for (var read : reads) {
                String text = Values.subjectText(read.apply(context));
                if (text != null) return text;
            }
            return null;
        };
        return new Buckets(subject, text -> Hashes.murmur(text + suffix, seed) % COUNT, WithoutSubject.LAST_WEIGHT);
    }

    private static Function<Map<?, ?>, Object> attributeOf(JsonObject bucketing) {
        return Values.attribute(Json.text(bucketing, "bucketBy", "targetingKey"));
    }

    private static Buckets flagd(JsonObject bucketing, String salt) {
        long parts = (long) Json.number(bucketing, "buckets", COUNT);
        String missing = bucketing.has("bucketBy") ? "" : null;
        return new Buckets(
                attributeOf(bucketing).andThen(Values::anyText).andThen(text -> text.isEmpty() ? missing : text),
                text -> Math.floorDiv((Hashes.murmur(salt + text, 0) * parts >>> 32) * COUNT, parts),
                WithoutSubject.FALLTHROUGH);
    }

    private static Buckets goff(JsonObject bucketing, String salt) {
        long parts = (long) Json.number(bucketing, "buckets", COUNT);
        return new Buckets(
                attributeOf(bucketing).andThen(value -> value instanceof String ? Values.subjectText(value) : null),
                text -> Math.floorDiv(Hashes.fnv1a(salt + text) % (parts * 10) / 10 * COUNT, parts),
                WithoutSubject.FALLTHROUGH);
    }

    private static Buckets launchDarkly(JsonObject bucketing, String salt) {
        Predicate<Object> isKey = value -> value instanceof String || value instanceof Double number && number % 1 == 0;
        return new Buckets(
                attributeOf(bucketing).andThen(value -> isKey.test(value) ? Values.anyText(value) : null),
                text -> Math.floor(Hashes.sha1Share(salt + "." + text) * COUNT * 10) / 10,
                WithoutSubject.FIRST_WEIGHT);
    }

    private static Buckets unleash(JsonObject bucketing, String salt, boolean isVariant, LongSupplier clock) {
        int seed = isVariant ? UNLEASH_VARIANT_SEED : 0;
        long parts = (long) Json.number(bucketing, "buckets", isVariant ? 1000 : 100);
        String name = Json.text(bucketing, "bucketBy", "default");
        var usual = List.of("targetingKey", "sessionId", "remoteAddress").subList(0, isVariant ? 3 : 2);
        Map<String, List<String>> special = Map.of("default", usual, "random", List.of());
        var reads = special.getOrDefault(name, List.of(name)).stream()
                .map(Values::attribute)
                .toList();
        Function<Map<?, ?>, String> subject = context -> {
            for (var read : reads) {
                Object value = read.apply(context);
                if (value != null && !"".equals(value)) return Values.anyText(value);
            }
            return isVariant || special.containsKey(name) ? randomSubject(context, clock.getAsLong()) : null;
        };
        return new Buckets(
                subject,
                text -> Math.floorDiv(Hashes.murmur(salt + ":" + text, seed) % parts * COUNT, parts),
                WithoutSubject.LAST_WEIGHT);
    }

    /** Stands for a random number, but is the same in all clients within a millisecond. */
    private static String randomSubject(Map<?, ?> context, long nowMs) {
        var text = new StringBuilder(Long.toString(nowMs));
        for (Object value : new TreeMap<Object, Object>(context).values()) {
            if (value instanceof String || value instanceof Double)
                text.append(',').append(Values.anyText(value));
        }
        return text.toString();
    }
}
