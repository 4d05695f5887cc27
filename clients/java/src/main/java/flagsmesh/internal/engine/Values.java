package flagsmesh.internal.engine;

import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.LocalDate;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Converts attributes as a node does, which computes with the types of JavaScript. Null stands for no result. */
public final class Values {
    public static final long SAFE_INTEGER_MAX = (1L << 53) - 1;

    private static final Pattern DECIMAL = Pattern.compile("[+-]?(?:\\d++(?:\\.\\d*+)?|\\.\\d++)(?:[eE][+-]?\\d++)?");
    private static final Pattern INSTANT = Pattern.compile("(\\d{4})-(\\d\\d)-(\\d\\d)"
            + "(?:[Tt ]([01]\\d|2[0-3]):([0-5]\\d):([0-5]\\d|60)(?:\\.(\\d{1,9}))?"
            + "(?:[Zz]|([+-])([01]\\d|2[0-3]):([0-5]\\d)))?");
    private static final Pattern LONE_SURROGATE = Pattern.compile("\\p{Cs}");

    private Values() {}

    /** Compiles a name, which is first an attribute and then a path such as {@code device.os}. */
    static Function<Map<?, ?>, Object> attribute(String given) {
        // Programs name attributes with literals, which a map then finds by their identity.
        String name = given.intern();
        if (name.equals("targetingKey")) {
            return context -> context.get(name) instanceof Double number ? numberText(number) : context.get(name);
        }
        String[] steps = name.split("\\.", -1);
        if (steps.length == 1) return context -> context.get(name);
        return context -> {
            if (context.containsKey(name)) return context.get(name);
            Object value = context;
            for (String step : steps) value = value instanceof Map<?, ?> map ? map.get(step) : null;
            return value;
        };
    }

    /** A single value is a list with one item. */
    static List<?> items(Object value) {
        if (value instanceof List<?> list) return list;
        return value == null ? List.of() : List.of(value);
    }

    /** Returns the id that rollouts, individual targets and segments use for a value. */
    public static String subjectText(Object value) {
        if (value instanceof String text) return text.isEmpty() ? null : text;
        if (value instanceof Double number) return numberText(number);
        return value instanceof Boolean ? value.toString() : null;
    }

    /** Returns {@code String(value)} of JavaScript, and an empty string for a missing value. */
    static String anyText(Object value) {
        if (value instanceof List<?> list)
            return list.stream().map(Values::anyText).collect(Collectors.joining(","));
        return value instanceof Map ? "[object Object]" : Objects.requireNonNullElse(subjectText(value), "");
    }

    /** Uses the fewest digits that identify the number. {@code Double.toString} does so only from Java 19. */
    private static String numberText(double number) {
        double size = Math.abs(number);
        if (size <= SAFE_INTEGER_MAX && number == (long) number) return Long.toString((long) number);
        var shortest = BigDecimal.ZERO;
        for (int digits = 1; shortest.doubleValue() != number; digits++) {
            shortest = new BigDecimal(number, new MathContext(digits, RoundingMode.HALF_EVEN)).stripTrailingZeros();
        }
        return size >= 1e-6 && size < 1e21
                ? shortest.toPlainString()
                : shortest.toString().replace('E', 'e');
    }

    /** Adding zero turns -0 into 0, which {@code Double} would distinguish. */
    static Double toNumber(Object value) {
        if (value instanceof Double number) return number + 0.0;
        if (!(value instanceof String text) || !DECIMAL.matcher(trim(text)).matches()) return null;
        double number = Double.parseDouble(trim(text));
        return Double.isFinite(number) ? number + 0.0 : null;
    }

    /** Returns the number that a string equals. An integer that a double cannot represent equals none. */
    static Double toExactNumber(String text) {
        Double number = toNumber(text);
        if (number == null
                || Math.abs(number) <= SAFE_INTEGER_MAX
                || !trim(text).matches("[+-]?\\d+")) return number;
        return new BigDecimal(trim(text)).compareTo(new BigDecimal(number, MathContext.UNLIMITED)) == 0 ? number : null;
    }

    /** Returns the milliseconds since 1970 of a number or an RFC 3339 string. */
    static Double toInstant(Object value) {
        Matcher match = INSTANT.matcher(value instanceof String text ? text : "");
        if (!match.matches()) return toNumber(value);
        try {
            long days =
                    LocalDate.of(part(match, 1), part(match, 2), part(match, 3)).toEpochDay();
            int offset = (part(match, 9) * 60 + part(match, 10)) * ("-".equals(match.group(8)) ? -1 : 1);
            long minutes = (days * 24 + part(match, 4)) * 60 + part(match, 5) - offset;
            String fraction = Objects.requireNonNullElse(match.group(7), "") + "000";
            return (minutes * 60.0 + part(match, 6)) * 1000 + Integer.parseInt(fraction.substring(0, 3));
        } catch (DateTimeException missingDay) {
            return null;
        }
    }

    private static int part(Matcher match, int group) {
        return match.group(group) == null ? 0 : Integer.parseInt(match.group(group));
    }

    static String trim(String text) {
        int start = 0;
        int end = text.length();
        while (start < end && isSpace(text.charAt(start))) start++;
        while (start < end && isSpace(text.charAt(end - 1))) end--;
        return text.substring(start, end);
    }

    private static boolean isSpace(char character) {
        return character >= '\t' && character <= '\r' || character == 0xfeff || Character.isSpaceChar(character);
    }

    /** Encodes a lone surrogate as U+FFFD. Java would write a question mark. */
    public static byte[] utf8(String text) {
        for (int index = 0; index < text.length(); index++) {
            if (Character.isSurrogate(text.charAt(index))) {
                return LONE_SURROGATE.matcher(text).replaceAll("\ufffd").getBytes(StandardCharsets.UTF_8);
            }
        }
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
