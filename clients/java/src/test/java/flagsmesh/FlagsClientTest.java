package flagsmesh;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import dev.openfeature.sdk.ErrorCode;
import dev.openfeature.sdk.ImmutableContext;
import dev.openfeature.sdk.Value;
import flagsmesh.internal.engine.Json;
import flagsmesh.internal.engine.Values;
import flagsmesh.openfeature.FlagsMeshProvider;
import java.io.IOException;
import java.math.BigDecimal;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ProxySelector;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class FlagsClientTest {
    private static final Context ANN = Context.of("ann");

    record Menu(List<String> items, int columns) {}

    private static boolean holds(Object actual, String op, Object value) {
        var condition = Map.of("attribute", "a", "op", op, "values", List.of(value));
        var rule = Map.of("if", condition, "serve", Map.of("variation", "on"));
        var flag = Map.of("key", "flag", "enabled", true, "variations", Map.of("on", true), "rules", List.of(rule));
        var store = new Store(System::currentTimeMillis);
        store.take(
                Json.GSON.toJsonTree(Map.of("root", "", "flags", List.of(flag))).getAsJsonObject());
        return new FlagsClient(store, null).isEnabled("flag", ANN.with("a", actual));
    }

    @Test
    void gettersReturnTheFallbackWithoutAValueOfTheirType() {
        var flags = FlagsClient.fixed(Map.of(
                "limit", 3, "share", 0.5, "huge", 1L << 40, "menu", Map.of("items", List.of("a"), "columns", 2)));
        assertEquals(
                List.of(3, 9, 9, 9, 9),
                Stream.of("limit", "share", "huge", "menu", null)
                        .map(key -> flags.getInt(key, null, 9))
                        .toList());
        assertEquals(1L << 40, flags.getLong("huge", ANN, 9));
        assertEquals("red", flags.getString("limit", ANN, "red"));
        var none = new Menu(List.of(), 0);
        assertEquals(new Menu(List.of("a"), 2), flags.getObject("menu", ANN, Menu.class, none));
        assertEquals(none, flags.getObject("limit", ANN, Menu.class, none));
        var provider = new FlagsMeshProvider(flags);
        assertEquals(3, provider.getIntegerEvaluation("limit", 9, null).getValue());
        assertEquals(
                ErrorCode.TYPE_MISMATCH,
                provider.getIntegerEvaluation("share", 9, null).getErrorCode());
        assertEquals(
                Set.of("items", "columns"),
                provider.getObjectEvaluation("menu", null, null)
                        .getValue()
                        .asStructure()
                        .keySet());
    }

    @Test
    void getObjectReadsDurationsAndKeepsDigits() {
        record Job(Duration timeout, String id) {}
        var flags = FlagsClient.fixed(Map.of("job", Map.of("timeout", "PT5S", "id", 12_345_678)));
        assertEquals(new Job(Duration.ofSeconds(5), "12345678"), flags.getObject("job", ANN, Job.class, null));
    }

    @ParameterizedTest
    @ValueSource(longs = {(1L << 53) + 1, Long.MAX_VALUE, Long.MIN_VALUE})
    void aFixedLongKeepsItsDigits(long value) {
        var flags = FlagsClient.fixed(Map.of("limit", value));
        assertEquals(value, flags.getLong("limit", ANN, 9));
        assertEquals(9, flags.getInt("limit", ANN, 9));
    }

    @Test
    void theProviderAcceptsALong() throws InstantiationException {
        var user = new ImmutableContext("ann", Map.of("org", new Value((Object) 42L)));
        var provider = new FlagsMeshProvider(FlagsClient.fixed(Map.of("pay", true)));
        assertTrue(provider.getBooleanEvaluation("pay", false, user).getValue());
    }

    static Stream<Arguments> values() {
        return Stream.of(
                Arguments.of(new UUID(0, 1), "endsWith", "-000000000001"),
                Arguments.of(DayOfWeek.MONDAY, "eq", "MONDAY"),
                Arguments.of(new BigDecimal("2.50"), "eq", 2.5),
                Arguments.of(0.1f, "eq", 0.1),
                Arguments.of(Long.MAX_VALUE, "eq", "9223372036854775807"),
                Arguments.of(LocalDate.of(2026, 1, 2), "before", "2026-01-03"),
                Arguments.of(LocalDateTime.of(2026, 1, 2, 0, 1), "after", "2026-01-02T00:00:00Z"),
                Arguments.of(ZonedDateTime.parse("2026-01-02T00:30+01:00[Europe/Berlin]"), "before", "2026-01-02"),
                Arguments.of(new Date(1), "after", 0),
                Arguments.of(Set.of(Optional.of("a")), "in", "a"),
                Arguments.of(new int[] {1, 2}, "in", 2),
                Arguments.of(OptionalLong.of(2), "gt", 1),
                Arguments.of(Map.of("a", List.of(1)), "eqJson", Map.of("a", List.of(1))),
                Arguments.of(new Menu(List.of(), 2), "eqJson", Map.of("items", List.of(), "columns", 2)),
                Arguments.of(Locale.GERMANY, "eq", "de-DE"));
    }

    @ParameterizedTest
    @MethodSource("values")
    void rulesReadTheTypesOfJava(Object actual, String op, Object value) {
        assertTrue(holds(actual, op, value));
    }

    @Test
    void aValueWithoutJsonIsMissing() {
        var circular = new ArrayList<Object>();
        circular.add(circular);
        for (Object value : List.of(circular, new Object(), Double.NaN, Optional.empty()))
            assertTrue(holds(value, "notExists", ""));
    }

    @Test
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void aPatternDoesNotBacktrack() {
        assertFalse(holds("a".repeat(60_000) + "!", "matches", "(.*a){12}$"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "localhost:8080", "http://127.0.0.1:port"})
    void anInvalidUrlIsRejected(String url) {
        assertThrows(
                IllegalArgumentException.class,
                () -> FlagsClient.builder().urls(url).connect());
    }

    @Test
    void closeSendsTheLastReportsThroughTheProxyOfTheJvmAndEndsAllThreads() throws IOException {
        var requests = new CopyOnWriteArrayList<String>();
        var proxy = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        proxy.createContext("/", exchange -> {
            requests.add(exchange.getRequestURI().getPath());
            exchange.sendResponseHeaders(exchange.getRequestMethod().equals("POST") ? 202 : 200, 0);
            if (exchange.getRequestURI().getPath().equals("/stream")) return;
            exchange.getResponseBody().write(Values.utf8("{\"root\": \"\", \"flags\": []}"));
            exchange.close();
        });
        proxy.start();
        var usual = ProxySelector.getDefault();
        ProxySelector.setDefault(ProxySelector.of(proxy.getAddress()));
        try (var flags = FlagsClient.builder()
                .urls("http://127.0.0.1:1")
                .timeout(Duration.ofMinutes(1))
                .connect()) {
            flags.isEnabled("pay", ANN);
            flags.track("buy", ANN, new BigDecimal("9.50"));
        } finally {
            ProxySelector.setDefault(usual);
            proxy.stop(0);
        }
        assertTrue(requests.containsAll(List.of("/usage", "/track")), requests::toString);
        var names = Thread.getAllStackTraces().keySet().stream().map(Thread::getName);
        assertEquals(
                List.of(),
                names.filter(name -> name.matches("flags-mesh|HttpClient.*")).toList());
    }
}
