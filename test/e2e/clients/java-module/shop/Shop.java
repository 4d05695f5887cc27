package shop;

import flagsmesh.Context;
import flagsmesh.FlagsClient;
import java.time.Duration;
import java.util.Map;

/** Uses the published jar on the module path. scripts/ci/clients.sh runs it with a node's URL. */
public final class Shop {
    record Limits(Duration timeout) {}

    private Shop() {}

    public static void main(String[] arguments) {
        var limits = new Limits(Duration.ofMinutes(1));
        var read = FlagsClient.fixed(Map.of("limits", limits)).getObject("limits", null, Limits.class, null);
        try (var flags =
                FlagsClient.builder().urls(arguments).timeout(read.timeout()).connect()) {
            if (!flags.isEnabled("new-checkout", Context.of("ann"))) throw new AssertionError(flags.status());
        }
    }
}
