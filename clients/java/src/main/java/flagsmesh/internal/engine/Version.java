package flagsmesh.internal.engine;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** A semantic version without build metadata. {@code numbers} has three items. */
record Version(List<Long> numbers, List<String> prerelease) implements Comparable<Version> {
    static final String NUMBER = "(0|[1-9]\\d{0,15})";

    private static final int CHARACTERS_MAX = 256;
    private static final String IDENTIFIER = "(?:0|[1-9]\\d*|\\d*[A-Za-z-][\\dA-Za-z-]*)";
    private static final Pattern FORM =
            Pattern.compile("[vV]?" + NUMBER + "(?:\\." + NUMBER + "(?:\\." + NUMBER + ")?)?" + "(?:-(" + IDENTIFIER
                    + "(?:\\." + IDENTIFIER + ")*))?(?:\\+[\\dA-Za-z-]+(?:\\.[\\dA-Za-z-]+)*)?");
    /** Numbers come first, and the shorter of two numbers is the smaller one. */
    private static final Comparator<String> IDENTIFIERS = Comparator.comparingInt(
                    (String name) -> name.chars().allMatch(Character::isDigit) ? name.length() : Integer.MAX_VALUE)
            .thenComparing(Comparator.naturalOrder());

    /** Returns null for other values. Accepts a leading v, and reads missing last numbers as 0. */
    static Version parse(Object value) {
        String text = value instanceof String given ? Values.trim(given) : "";
        Matcher match = FORM.matcher(text);
        if (text.length() > CHARACTERS_MAX || !match.matches()) return null;
        List<Long> numbers = numbersIn(match, 3);
        if (Collections.max(numbers) > Values.SAFE_INTEGER_MAX) return null;
        return of(
                numbers, match.group(4) == null ? new String[0] : match.group(4).split("\\."));
    }

    static List<Long> numbersIn(Matcher match, int groups) {
        return IntStream.rangeClosed(1, groups)
                .mapToObj(match::group)
                .filter(Objects::nonNull)
                .map(Long::valueOf)
                .toList();
    }

    static Version of(List<Long> first, String... prerelease) {
        var numbers = new ArrayList<>(first);
        while (numbers.size() < 3) numbers.add(0L);
        return new Version(numbers, List.of(prerelease));
    }

    boolean isRelease() {
        return prerelease.isEmpty();
    }

    @Override
    public int compareTo(Version other) {
        int order = Arrays.compare(numbers.toArray(Long[]::new), other.numbers.toArray(Long[]::new));
        if (order != 0) return order;
        if (isRelease() || other.isRelease()) return Boolean.compare(isRelease(), other.isRelease());
        return Arrays.compare(prerelease.toArray(String[]::new), other.prerelease.toArray(String[]::new), IDENTIFIERS);
    }
}
