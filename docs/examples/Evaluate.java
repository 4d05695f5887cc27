import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableMap;
import dev.openfeature.contrib.providers.ofrep.OfrepProvider;
import dev.openfeature.contrib.providers.ofrep.OfrepProviderOptions;
import dev.openfeature.sdk.ImmutableContext;
import dev.openfeature.sdk.OpenFeatureAPI;
import dev.openfeature.sdk.Value;
import java.time.Duration;
import java.util.Map;

/**
 * Evaluates a flag over OFREP. The provider returns the default if FLAGS_URL fails, so use a load balancer.
 * Packages: dev.openfeature:sdk, dev.openfeature.contrib.providers:ofrep.
 */
class Evaluate {
    public static void main(String[] arguments) {
        var key = ImmutableList.of(System.getenv().getOrDefault("FLAGS_API_KEY", ""));
        // The first request also loads the classes of the HTTP client.
        var timeout = Duration.ofSeconds(2);
        var options = OfrepProviderOptions.builder()
                .baseUrl(System.getenv("FLAGS_URL"))
                .headers(ImmutableMap.of("X-API-Key", key))
                .connectTimeout(timeout)
                .requestTimeout(timeout)
                .build();
        var api = OpenFeatureAPI.getInstance();
        api.setProviderAndWait(OfrepProvider.constructProvider(options));
        var flags = api.getClient();

        var user = new ImmutableContext("user-1", Map.of("country", new Value("DE")));
        System.out.println("new-checkout: " + flags.getBooleanValue("new-checkout", false, user));
        api.shutdown();
    }
}
