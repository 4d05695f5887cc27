import dev.openfeature.contrib.providers.flagd.Config;
import dev.openfeature.contrib.providers.flagd.FlagdOptions;
import dev.openfeature.contrib.providers.flagd.FlagdProvider;
import dev.openfeature.sdk.ImmutableContext;
import dev.openfeature.sdk.OpenFeatureAPI;
import dev.openfeature.sdk.Value;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import java.util.List;
import java.util.Map;

/** Evaluates in process with flagd's provider for Java, and prints each new result. Arguments: flagd, host, port. */
class InProcess {
    public static void main(String[] arguments) throws InterruptedException {
        var options = FlagdOptions.builder().host(arguments[1]).port(Integer.parseInt(arguments[2]));
        // The default deadline of 0.5 s is too short for a busy machine.
        options.resolverType(Config.Resolver.IN_PROCESS).deadline(30_000);
        var headers = new Metadata();
        var authorization = Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);
        headers.put(authorization, "Bearer " + System.getenv("FLAGS_API_KEY"));
        options.clientInterceptors(List.of(MetadataUtils.newAttachHeadersInterceptor(headers)));
        OpenFeatureAPI.getInstance().setProviderAndWait(new FlagdProvider(options.build()));
        var client = OpenFeatureAPI.getInstance().getClient();
        var pro = new ImmutableContext("user-7", Map.of("plan", new Value("pro")));
        var free = new ImmutableContext("user-8");
        for (String last = ""; ; Thread.sleep(10)) {
            String values =
                    client.getStringValue("color", "none", pro) + " " + client.getStringValue("color", "none", free);
            if (!values.equals(last)) System.out.println(values);
            last = values;
        }
    }
}
