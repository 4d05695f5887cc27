import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableMap;
import dev.openfeature.contrib.providers.ofrep.OfrepProvider;
import dev.openfeature.contrib.providers.ofrep.OfrepProviderOptions;
import dev.openfeature.sdk.Client;
import dev.openfeature.sdk.EvaluationContext;
import dev.openfeature.sdk.ImmutableContext;
import dev.openfeature.sdk.OpenFeatureAPI;
import java.util.List;
import java.util.Objects;

/** Tests the published provider for Java. Arguments: URL of the node, URL without a server, API key. */
class ProviderTest {
    private static int failed = 0;

    public static void main(String[] arguments) {
        String node = arguments[0];
        String nobody = arguments[1];
        String key = arguments[2];
        EvaluationContext user = new ImmutableContext("user-7");

        Client client = client(node, key);
        var slash = client.getBooleanDetails("team/checkout", false, user);
        check(
                "a key with a slash",
                List.of(true, "on", "STATIC"),
                List.of(slash.getValue(), slash.getVariant(), slash.getReason()));
        check("a whole number as an int", 5, client.getIntegerValue("whole", 0, user));
        var asDouble = client.getDoubleDetails("whole", 1.0, user);
        check("a whole number as a double", "1.0 TYPE_MISMATCH", asDouble.getValue() + " " + asDouble.getErrorCode());
        check("a fraction", 0.5, client.getDoubleValue("fraction", 0.0, user));
        var valueless = client.getStringDetails("valueless", "mine", user);
        // The provider reports a response without a value as a missing flag.
        check(
                "a flag without a value",
                "mine ERROR FLAG_NOT_FOUND",
                valueless.getValue() + " " + valueless.getReason() + " " + valueless.getErrorCode());
        var unknown = client.getBooleanDetails("none/such", true, user);
        check("a flag that is not there", "true FLAG_NOT_FOUND", unknown.getValue() + " " + unknown.getErrorCode());
        var nobodys = client.getBooleanDetails("split", true, new ImmutableContext());
        // The provider reports every status 400 as an invalid context.
        check("no subject", "true INVALID_CONTEXT", nobodys.getValue() + " " + nobodys.getErrorCode());
        int right = 0;
        for (int i = 0; i < 2_000; i++)
            if (client.getBooleanValue("team/checkout", false, new ImmutableContext("user-" + i))) right++;
        check("answers for a busy program", 2_000, right);
        var wrong = client(node, "wrong").getStringDetails("text", "mine", user);
        check("a wrong key", "mine GENERAL", wrong.getValue() + " " + wrong.getErrorCode());
        var dead = client(nobody, key).getStringDetails("text", "mine", user);
        check("a dead node", "mine GENERAL", dead.getValue() + " " + dead.getErrorCode());
        System.exit(failed == 0 ? 0 : 1);
    }

    private static Client client(String url, String key) {
        var headers = ImmutableMap.of("X-API-Key", ImmutableList.of(key));
        var options =
                OfrepProviderOptions.builder().baseUrl(url).headers(headers).build();
        OpenFeatureAPI.getInstance().setProviderAndWait(OfrepProvider.constructProvider(options));
        return OpenFeatureAPI.getInstance().getClient();
    }

    private static void check(String what, Object expected, Object actual) {
        boolean same = Objects.equals(expected, actual);
        if (!same) failed++;
        System.out.println((same ? "ok: " : "FAILED: ") + what + ": " + actual + (same ? "" : ", not " + expected));
    }
}
