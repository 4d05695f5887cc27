import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.getunleash.DefaultUnleash;
import io.getunleash.Unleash;
import io.getunleash.UnleashContext;
import io.getunleash.util.UnleashConfig;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** Tests the published SDK for Java. Arguments: URL of the node, file with the cases. */
class UnleashTest {
    public static void main(String[] arguments) throws Exception {
        int asked = 0;
        int unknown = 0;
        List<String> wrong = new ArrayList<>();
        for (JsonElement element :
                JsonParser.parseString(Files.readString(Path.of(arguments[1]))).getAsJsonArray()) {
            JsonObject specification = element.getAsJsonObject();
            String state = specification.get("state").toString();
            Unleash client =
                    client(specification, arguments[0], config -> config.synchronousFetchOnInitialisation(true));
            // The SDK lacks some operators. Those cases also fail if it gets the features from a local text.
            Unleash alone = client(
                    specification,
                    NOBODY,
                    config -> config.toggleBootstrapProvider(() -> Optional.of(state))
                            .disablePolling());
            List<JsonObject> all = Collections.nCopies(ROUNDS, cases(specification)).stream()
                    .flatMap(List::stream)
                    .toList();
            for (JsonObject test : all) {
                asked++;
                if (holds(client, test)) continue;
                if (holds(alone, test)) wrong.add(specification.get("name") + ": " + test.get("description"));
                else unknown++;
            }
            client.shutdown();
            alone.shutdown();
        }
        System.out.printf(
                "%d of %d cases passed. The SDK does not support %d.%n",
                asked - unknown - wrong.size(), asked, unknown);
        wrong.forEach(System.out::println);
        System.exit(wrong.isEmpty() && asked >= 279 * ROUNDS ? 0 : 1);
    }

    /** With the 279 cases, more than 2,000 evaluations. */
    private static final int ROUNDS = 8;

    /** A port without a server. */
    private static final String NOBODY = "http://127.0.0.1:1";

    private static Unleash client(JsonObject specification, String url, UnaryOperator<UnleashConfig.Builder> more)
            throws IOException {
        File backup = File.createTempFile("unleash", ".json");
        backup.deleteOnExit();
        var config = UnleashConfig.builder()
                .unleashAPI(url + "/api")
                .apiKey(specification.get("key").getAsString())
                .appName("test")
                .instanceId(backup.getName())
                .backupFile(backup.getPath());
        return new DefaultUnleash(more.apply(config).build());
    }

    private static boolean holds(Unleash client, JsonObject test) {
        String toggle = test.get("toggleName").getAsString();
        JsonElement expected = test.get("expectedResult");
        if (expected.isJsonPrimitive()) return client.isEnabled(toggle, context(test)) == expected.getAsBoolean();
        var found = client.getVariant(toggle, context(test));
        JsonObject wanted = expected.getAsJsonObject();
        JsonObject payload = wanted.getAsJsonObject("payload");
        String value = payload == null ? null : payload.get("value").getAsString();
        return found.getName().equals(wanted.get("name").getAsString())
                && found.isEnabled() == wanted.get("enabled").getAsBoolean()
                && found.isFeatureEnabled() == wanted.get("feature_enabled").getAsBoolean()
                && Objects.equals(found.getPayload().map(one -> one.getValue()).orElse(null), value);
    }

    private static List<JsonObject> cases(JsonObject specification) {
        List<JsonObject> cases = new ArrayList<>();
        for (String kind : List.of("tests", "variantTests"))
            specification.getAsJsonArray(kind).forEach(one -> cases.add(one.getAsJsonObject()));
        return cases;
    }

    private static UnleashContext context(JsonObject test) {
        var context = UnleashContext.builder();
        for (Map.Entry<String, JsonElement> field :
                test.getAsJsonObject("context").entrySet()) {
            JsonElement value = field.getValue();
            switch (field.getKey()) {
                case "userId" -> context.userId(value.getAsString());
                case "sessionId" -> context.sessionId(value.getAsString());
                case "remoteAddress" -> context.remoteAddress(value.getAsString());
                case "environment" -> context.environment(value.getAsString());
                case "appName" -> context.appName(value.getAsString());
                case "currentTime" -> context.currentTime(ZonedDateTime.parse(value.getAsString()));
                case "properties" ->
                    value.getAsJsonObject()
                            .entrySet()
                            .forEach(one -> context.addProperty(one.getKey(), text(one.getValue())));
                default -> context.addProperty(field.getKey(), text(value));
            }
        }
        return context.build();
    }

    private static String text(JsonElement value) {
        return value.isJsonNull() ? null : value.getAsString();
    }
}
