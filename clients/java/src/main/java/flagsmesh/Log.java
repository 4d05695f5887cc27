package flagsmesh;

/** Writes to the logger {@code flagsmesh} of the platform, which Spring Boot passes to its own log. */
final class Log {
    private static final System.Logger LOGGER = System.getLogger("flagsmesh");

    private Log() {}

    static void warn(String message, Object cause) {
        try {
            LOGGER.log(System.Logger.Level.WARNING, message + ": " + cause);
        } catch (RuntimeException ignored) {
            // The application's log handler is broken. The status still shows the failure.
        }
    }
}
