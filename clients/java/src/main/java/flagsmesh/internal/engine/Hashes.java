package flagsmesh.internal.engine;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/** The hashes of percentages, of the UTF-8 of a text. Results have no sign. */
final class Hashes {
    private Hashes() {}

    /** MurmurHash3 for x86 with 32 bits. */
    static long murmur(String text, int seed) {
        byte[] bytes = Values.utf8(text);
        int hash = seed;
        int block = 0;
        for (int index = 0; index < bytes.length; index++) {
            block |= (bytes[index] & 0xff) << 8 * (index & 3);
            if ((index & 3) == 3) {
                hash = Integer.rotateLeft(hash ^ scramble(block), 13) * 5 + 0xe6546b64;
                block = 0;
            }
        }
        hash ^= scramble(block) ^ bytes.length;
        hash = (hash ^ hash >>> 16) * 0x85ebca6b;
        hash = (hash ^ hash >>> 13) * 0xc2b2ae35;
        return Integer.toUnsignedLong(hash ^ hash >>> 16);
    }

    private static int scramble(int block) {
        return Integer.rotateLeft(block * 0xcc9e2d51, 15) * 0x1b873593;
    }

    static long fnv1a(String text) {
        int hash = 0x811c9dc5;
        for (byte next : Values.utf8(text)) hash = (hash ^ next & 0xff) * 0x01000193;
        return Integer.toUnsignedLong(hash);
    }

    /** Returns the first 60 bits of SHA-1 as a fraction. */
    static double sha1Share(String text) {
        try {
            byte[] digest = MessageDigest.getInstance("SHA-1").digest(Values.utf8(text));
            return (ByteBuffer.wrap(digest).getLong() >>> 4) / 0x1p60;
        } catch (NoSuchAlgorithmException error) {
            throw new IllegalStateException(error);
        }
    }
}
