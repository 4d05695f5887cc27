package flagsmesh.internal.engine;

import com.google.re2j.Pattern;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiPredicate;
import java.util.function.DoubleSupplier;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/** Compiles the values of a condition to a test of an attribute. */
record Operators(List<?> values, boolean ignoresCase, LongSupplier clock) {
    private static final Map<Character, Long> UNIT_MS =
            Map.of('m', 60_000L, 'h', 3_600_000L, 'd', 86_400_000L, 'w', 604_800_000L);

    /** Throws for an unknown operator, and for values that it cannot read. */
    Predicate<Object> compile(String op) {
        return switch (op) {
            case "eq", "in", "arrayContainsAny" -> anyItem(equalsAny(values, ignoresCase));
            case "neq", "notIn" -> compile("eq").negate();
            case "contains" -> comparing(this::toText, this::toText, String::contains);
            case "notContains" -> compile("contains").negate();
            case "startsWith" -> comparing(this::toText, this::toText, String::startsWith);
            case "endsWith" -> comparing(this::toText, this::toText, String::endsWith);
            case "matches" ->
                comparing(
                        Operators::asText,
                        this::toPattern,
                        (text, pattern) -> pattern.matcher(text).find());
            case "lt", "lte", "gt", "gte" -> ordered(Values::toNumber, op);
            case "textLt", "textLte", "textGt", "textGte" -> ordered(this::toText, op.substring("text".length()));
            case "semverEq", "semverLt", "semverLte", "semverGt", "semverGte" ->
                ordered(Version::parse, op.substring("semver".length()));
            case "semverNeq" -> compile("semverEq").negate();
            case "semverRange" ->
                comparing(Version::parse, VersionRange::compile, (version, range) -> range.test(version));
            case "between" -> withTwoNumbers((number, low, high) -> low <= number && number <= high);
            case "modulo" -> withTwoNumbers((number, divisor, rest) -> (number % divisor + divisor) % divisor == rest);
            case "before" -> comparing(Values::toInstant, this::toMoment, (ms, moment) -> ms < moment.getAsDouble());
            case "after" -> comparing(Values::toInstant, this::toMoment, (ms, moment) -> ms > moment.getAsDouble());
            case "cidr" -> comparing(Address::parse, Address::block, (address, block) -> block.test(address));
            case "notCidr" -> compile("cidr").negate();
            case "exists" -> Objects::nonNull;
            case "notExists" -> Objects::isNull;
            case "arrayContainsAll" -> containsAll();
            case "sizeEq", "sizeGt", "sizeLt" -> sized(ordered(Values::toNumber, op.substring("size".length())));
            case "eqJson" -> actual -> values.stream().anyMatch(wanted -> isSameJson(actual, wanted));
            case "typeIs" -> actual -> actual != null && values.contains(typeOf(actual));
            default -> throw new IllegalArgumentException(op);
        };
    }

    private interface NumberTest {
        boolean holds(double actual, double first, double second);
    }

    private static Predicate<Object> anyItem(Predicate<Object> test) {
        // The test for a class is much faster than a failing test for an interface.
        return actual -> !(actual instanceof String) && actual instanceof List<?> items
                ? items.stream().anyMatch(test)
                : test.test(actual);
    }

    /** Tests whether an item of the attribute and one of the values satisfy {@code holds}. */
    private <A, W> Predicate<Object> comparing(
            Function<Object, A> read, Function<Object, W> readValue, BiPredicate<A, W> holds) {
        List<W> wanted =
                values.stream().map(readValue).map(Objects::requireNonNull).toList();
        return anyItem(item -> {
            A actual = read.apply(item);
            for (int index = 0; actual != null && index < wanted.size(); index++) {
                if (holds.test(actual, wanted.get(index))) return true;
            }
            return false;
        });
    }

    private <T extends Comparable<T>> Predicate<Object> ordered(Function<Object, T> read, String relation) {
        IntPredicate holds =
                switch (relation.toLowerCase(Locale.ROOT)) {
                    case "lt" -> order -> order < 0;
                    case "lte" -> order -> order <= 0;
                    case "gt" -> order -> order > 0;
                    case "gte" -> order -> order >= 0;
                    default -> order -> order == 0;
                };
        return comparing(read, read, (actual, wanted) -> holds.test(actual.compareTo(wanted)));
    }

    private Predicate<Object> withTwoNumbers(NumberTest test) {
        double first = Values.toNumber(values.get(0));
        double second = Values.toNumber(values.get(1));
        return anyItem(item -> {
            Double number = Values.toNumber(item);
            return number != null && test.holds(number, first, second);
        });
    }

    private Predicate<Object> containsAll() {
        var tests = values.stream()
                .map(value -> anyItem(equalsAny(List.of(value), ignoresCase)))
                .toList();
        return actual -> tests.stream().allMatch(test -> test.test(actual));
    }

    private static Predicate<Object> sized(Predicate<Object> test) {
        return actual -> actual != null
                && !(actual instanceof Map)
                && test.test((double) Values.items(actual).size());
    }

    /** Compares in the type of each value. */
    private static Predicate<Object> equalsAny(List<?> values, boolean ignoresCase) {
        var texts = new HashSet<String>();
        var numbers = new HashSet<Double>();
        var booleans = new HashSet<String>();
        for (Object value : values) {
            if (value instanceof String text) texts.add(ignoresCase ? text.toLowerCase(Locale.ROOT) : text);
            if (value instanceof Double) numbers.add(Values.toNumber(value));
            if (value instanceof Boolean) booleans.add(value.toString());
        }
        return actual -> {
            if (actual instanceof String text) {
                return texts.contains(ignoresCase ? text.toLowerCase(Locale.ROOT) : text)
                        || !numbers.isEmpty() && numbers.contains(Values.toExactNumber(text))
                        || !booleans.isEmpty() && booleans.contains(text.toLowerCase(Locale.ROOT));
            }
            return actual instanceof Boolean
                    ? booleans.contains(actual.toString())
                    : numbers.contains(Values.toNumber(actual));
        };
    }

    private static boolean isSameJson(Object actual, Object wanted) {
        if (wanted instanceof List<?> items) {
            return actual instanceof List<?> own
                    && own.size() == items.size()
                    && IntStream.range(0, own.size()).allMatch(index -> isSameJson(own.get(index), items.get(index)));
        }
        if (wanted instanceof Map<?, ?> map) {
            return actual instanceof Map<?, ?> own
                    && own.keySet().equals(map.keySet())
                    && map.keySet().stream().allMatch(name -> isSameJson(own.get(name), map.get(name)));
        }
        return wanted == null
                ? actual == null
                : equalsAny(List.of(wanted), false).test(actual);
    }

    private static String typeOf(Object value) {
        if (value instanceof String) return "string";
        if (value instanceof Double) return "number";
        if (value instanceof Boolean) return "boolean";
        return value instanceof List ? "array" : "object";
    }

    private static String asText(Object value) {
        return value instanceof String text ? text : null;
    }

    private String toText(Object value) {
        return ignoresCase && value instanceof String text ? text.toLowerCase(Locale.ROOT) : asText(value);
    }

    private Pattern toPattern(Object value) {
        return Pattern.compile((String) value, ignoresCase ? Pattern.CASE_INSENSITIVE : 0);
    }

    private DoubleSupplier toMoment(Object value) {
        if (value instanceof String text && text.matches("[+-]\\d{1,5}[mhdw]")) {
            int last = text.length() - 1;
            long offsetMs = Long.parseLong(text.substring(0, last)) * UNIT_MS.get(text.charAt(last));
            return () -> clock.getAsLong() + offsetMs;
        }
        double fixedMs = Values.toInstant(value);
        return () -> fixedMs;
    }
}
