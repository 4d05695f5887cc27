package flagsmesh.internal.engine;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The ranges of npm. */
final class VersionRange {
    private static final Pattern PARTIAL = Pattern.compile(
            "[xX*](?:\\.[xX*]){0,2}|v?" + Version.NUMBER + "(?:\\." + Version.NUMBER + ")?(?:\\.[xX*]){0,2}");
    private static final Bound ALWAYS = new Bound(">=", Version.of(List.of()));

    private record Bound(String operator, Version limit) {
        boolean admits(Version version) {
            return operator.indexOf("<=>".charAt(Integer.signum(version.compareTo(limit)) + 1)) >= 0;
        }
    }

    private VersionRange() {}

    /** Throws for the unusual forms that npm also accepts. */
    static Predicate<Version> compile(Object range) {
        var alternatives = Stream.of(((String) range).split("\\|\\|", -1))
                .map(VersionRange::boundsOfAll)
                .toList();
        if (alternatives.contains(List.of())) return Version::isRelease;
        return version -> alternatives.stream().anyMatch(bounds -> satisfies(version, bounds));
    }

    /** A prerelease matches only a range that names a prerelease of the same version. */
    private static boolean satisfies(Version version, List<Bound> bounds) {
        boolean isNamed = version.isRelease();
        for (Bound bound : bounds) {
            if (!bound.admits(version)) return false;
            isNamed |= !bound.limit.isRelease() && bound.limit.numbers().equals(version.numbers());
        }
        return isNamed;
    }

    private static List<Bound> boundsOfAll(String text) {
        if (text.isBlank()) return List.of();
        String[] words = text.replaceAll("([<>=~^])\\s+", "$1").trim().split("\\s+");
        boolean isSpan = words.length == 3 && words[1].equals("-");
        var simple = isSpan ? Stream.of(">=" + words[0], "<=" + words[2]) : Stream.of(words);
        return simple.flatMap(word -> boundsOf(word).stream())
                .filter(bound -> !bound.equals(ALWAYS))
                .toList();
    }

    private static List<Bound> boundsOf(String word) {
        String text = word.replaceFirst("^(?:~>|[<>]=|[<>=~^])", "");
        String operator = word.substring(0, word.length() - text.length());
        Matcher partial = PARTIAL.matcher(text);
        if (partial.matches()) {
            List<Long> numbers = Version.numbersIn(partial, 2);
            return boundsOf(operator, numbers, Version.of(numbers));
        }
        Version full = Version.parse(text);
        if (full == null || !text.matches("[vV]?\\d+\\.\\d+\\.\\d.*")) throw new IllegalArgumentException(word);
        return boundsOf(operator, full.numbers(), full);
    }

    private static List<Bound> boundsOf(String operator, List<Long> numbers, Version low) {
        if (numbers.isEmpty()) return operator.matches("[<>]") ? List.of(below(numbers)) : List.of();
        var from = new Bound(">=", low);
        int zeros = (int) numbers.stream().takeWhile(number -> number == 0).count();
        if (operator.equals("^")) return List.of(from, below(after(numbers, zeros + 1)));
        if (operator.startsWith("~")) return List.of(from, below(after(numbers, 2)));
        if (numbers.size() == 3) return List.of(new Bound(operator.isEmpty() ? "=" : operator, low));
        List<Long> next = after(numbers, 2);
        return switch (operator) {
            case ">" -> List.of(new Bound(">=", Version.of(next)));
            case ">=" -> List.of(from);
            case "<" -> List.of(below(numbers));
            case "<=" -> List.of(below(next));
            default -> List.of(from, below(next));
        };
    }

    private static Bound below(List<Long> numbers) {
        return new Bound("<", Version.of(numbers, "0"));
    }

    /** Returns the first release that does not start with the first {@code count} numbers. */
    private static List<Long> after(List<Long> numbers, int count) {
        var next = new ArrayList<>(numbers.subList(0, Math.min(count, numbers.size())));
        next.add(next.remove(next.size() - 1) + 1);
        return next;
    }
}
