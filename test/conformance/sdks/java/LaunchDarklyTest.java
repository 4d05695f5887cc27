import com.launchdarkly.sdk.EvaluationDetail;
import com.launchdarkly.sdk.LDContext;
import com.launchdarkly.sdk.LDValue;
import com.launchdarkly.sdk.json.JsonSerialization;
import com.launchdarkly.sdk.server.Components;
import com.launchdarkly.sdk.server.LDClient;
import com.launchdarkly.sdk.server.LDConfig;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Tests the published SDK for Java. Arguments: URL of the node, file with the cases. */
class LaunchDarklyTest {
    public static void main(String[] arguments) throws Exception {
        int asked = 0;
        int number = 0;
        List<String> wrong = new ArrayList<>();
        for (LDValue project :
                LDValue.parse(Files.readString(Path.of(arguments[1]))).values()) {
            var config = new LDConfig.Builder()
                    .serviceEndpoints(Components.serviceEndpoints().relayProxy(arguments[0] + "/ld"))
                    .logging(Components.noLogging())
                    .startWait(Duration.ofSeconds(30));
            // Half of the clients poll.
            if (number++ % 2 == 1) config.dataSource(Components.pollingDataSource());
            try (var client = new LDClient(project.get("key").stringValue(), config.build())) {
                for (LDValue test : project.get("tests").values()) {
                    asked++;
                    var context =
                            JsonSerialization.deserialize(test.get("context").toJsonString(), LDContext.class);
                    int found = client.jsonValueVariationDetail(
                                    test.get("flag").stringValue(), context, LDValue.ofNull())
                            .getVariationIndex();
                    LDValue variation = test.get("variation");
                    if (found != (variation.isNull() ? EvaluationDetail.NO_VARIATION : variation.intValue()))
                        wrong.add(project.get("name") + ": " + test + ": " + found);
                }
            }
        }
        System.out.printf("%d of %d cases passed%n", asked - wrong.size(), asked);
        wrong.stream().limit(20).forEach(System.out::println);
        System.exit(wrong.isEmpty() && asked >= 5000 ? 0 : 1);
    }
}
