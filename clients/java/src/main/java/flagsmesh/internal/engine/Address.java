package flagsmesh.internal.engine;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/** An IP address of 32 or 128 bits. {@code InetAddress} accepts other forms than nodes, and asks the DNS. */
record Address(BigInteger bits, int length) {
    private static final int MAPPED_BITS = 96;
    private static final Pattern OCTET = Pattern.compile("25[0-5]|(?:2[0-4]|1\\d|[1-9])?\\d");
    private static final Pattern GROUP = Pattern.compile("\\p{XDigit}{1,4}");
    private static final Pattern ZONE = Pattern.compile("%\\p{Alnum}++\\z");

    /** Returns null for other values. {@code ::ffff:10.0.0.1} and {@code ::10.0.0.1} count as IPv4. */
    static Address parse(Object value) {
        if (!(value instanceof String given)) return null;
        if (!given.contains(":")) return ipv4(given);
        String text = ZONE.matcher(given).replaceFirst("");
        if (!text.contains(".")) return ipv6(text);
        String head = text.substring(0, text.lastIndexOf(':') + 1);
        Address tail = ipv4(text.substring(head.length()));
        if (tail == null || head.equals("::")) return tail;
        int bits = tail.bits.intValue();
        return ipv6(head + Integer.toHexString(bits >>> 16) + ":" + Integer.toHexString(bits & 0xffff));
    }

    static Predicate<Address> block(Object value) {
        String[] parts = ((String) value).split("/");
        Address first = Objects.requireNonNull(parse(parts[0]));
        int prefix = parts.length > 1 ? Integer.parseInt(parts[1]) : first.length;
        int free = first.length - (prefix > first.length ? prefix - MAPPED_BITS : prefix);
        return address ->
                address.length == first.length && address.bits.xor(first.bits).bitLength() <= free;
    }

    private static Address ipv4(String text) {
        var octets = List.of(text.split("\\.", -1));
        return octets.size() == 4 ? join(octets, OCTET, 10, 8) : null;
    }

    private static Address ipv6(String text) {
        String[] halves = text.split("::", -1);
        var groups = new ArrayList<>(groupsIn(halves[0]));
        if (halves.length == 2) {
            var last = groupsIn(halves[1]);
            groups.addAll(Collections.nCopies(Math.max(1, 8 - groups.size() - last.size()), "0"));
            groups.addAll(last);
        }
        Address address = halves.length <= 2 && groups.size() == 8 ? join(groups, GROUP, 16, 16) : null;
        boolean isMapped = address != null && address.bits.shiftRight(32).equals(BigInteger.valueOf(0xffff));
        return isMapped
                ? new Address(BigInteger.valueOf(Integer.toUnsignedLong(address.bits.intValue())), 32)
                : address;
    }

    private static List<String> groupsIn(String text) {
        return text.isEmpty() ? List.of() : List.of(text.split(":", -1));
    }

    private static Address join(List<String> parts, Pattern form, int radix, int width) {
        var bits = BigInteger.ZERO;
        for (String part : parts) {
            if (!form.matcher(part).matches()) return null;
            bits = bits.shiftLeft(width).or(new BigInteger(part, radix));
        }
        return new Address(bits, parts.size() * width);
    }
}
