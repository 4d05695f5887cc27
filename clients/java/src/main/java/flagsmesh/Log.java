package flagsmesh;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Writes to the logger {@code flagsmesh} of the platform, which Spring Boot passes to its own log. */
final class Log {
    private static final System.Logger LOGGER = System.getLogger("flagsmesh");

    /** Limits the memory for generated subjects. */
    private static final int SUBJECTS_MAX = 1_000;

    private static final Set<String> SUBJECTS = ConcurrentHashMap.newKeySet();

    private Log() {}

    /** For mistakes that every evaluation would repeat. */
    static void warnOnce(String message, String subject, Object cause) {
        if (SUBJECTS.size() < SUBJECTS_MAX && SUBJECTS.add(message + subject))
            warn(message, subject + " (" + cause + ")");
    }

    static void warn(String message, Object cause) {
        try {
            LOGGER.log(System.Logger.Level.WARNING, message + ": " + cause);
        } catch (RuntimeException ignored) {
            // The application's log handler is broken. The status still shows the failure.
        }
    }
}
