package flagsmesh;

import java.net.http.HttpHeaders;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** The nodes that a client knows. */
final class Nodes {
    /** Attempts in a round, also with one URL, because a load balancer selects another node for each. */
    static final int ROUND_MIN = 3;
    /** Consecutive failures after which the client changes between near and distant nodes. */
    private static final int FAILURES_PER_SIDE = 2;
    /** Time for which a node that has failed comes last, even if it is near. */
    private static final long REST_MS = 10_000;

    interface Call<T> {
        T at(String node) throws NodeException;
    }

    private final Settings settings;
    private final Map<String, Long> failedAtMs = new HashMap<>();
    private final Set<String> distant = new HashSet<>();
    volatile String current;

    Nodes(Settings settings) {
        this.settings = settings;
        for (String url : settings.urls()) failedAtMs.put(url, -REST_MS);
        current = shuffled().get(0);
    }

    synchronized List<String> shuffled() {
        var all = new ArrayList<>(failedAtMs.keySet());
        Collections.shuffle(all);
        return all;
    }

    /** Selects the next node after this number of consecutive failures. */
    synchronized void leave(String failed, int failures) {
        long nowMs = Threads.nowMs();
        failedAtMs.put(failed, nowMs);
        boolean wantsNear = (failures - 1) % (2 * FAILURES_PER_SIDE) < FAILURES_PER_SIDE;
        var order = Comparator.comparing((String node) -> nowMs - failedAtMs.get(node) < REST_MS)
                .thenComparing(node -> distant.contains(node) == wantsNear)
                .thenComparing(failedAtMs::get);
        current = Collections.min(shuffled(), order);
    }

    /** Tries one node after the other, until one accepts or rejects the request. */
    <T> T atAny(Call<T> call) throws NodeException {
        for (int attempt = 1; ; attempt++) {
            String node = current;
            try {
                return call.at(node);
            } catch (NodeException error) {
                if (attempt == ROUND_MIN
                        || error.status() / 100 == 4
                        || Thread.currentThread().isInterrupted()) throw error;
                leave(node, attempt);
            }
        }
    }

    synchronized void learn(String sender, HttpHeaders headers) {
        if (!settings.discover() || headers.firstValue("flags-nodes").isEmpty()) return;
        var named = new HashSet<>(urlsIn(headers, "flags-nodes"));
        named.addAll(settings.urls());
        named.add(sender);
        if (distant.contains(sender)) {
            // A distant node does not know what is near the client.
            named.stream().filter(node -> !failedAtMs.containsKey(node)).forEach(distant::add);
        } else {
            distant.clear();
            distant.addAll(urlsIn(headers, "flags-distant-nodes"));
        }
        failedAtMs.keySet().retainAll(named);
        for (String node : named) failedAtMs.putIfAbsent(node, -REST_MS);
    }

    private List<String> urlsIn(HttpHeaders headers, String name) {
        // A client with HTTPS never sends its key unencrypted.
        String scheme = settings.urls().stream().anyMatch(url -> url.startsWith("https:")) ? "https:" : "http";
        return Stream.of(headers.firstValue(name).orElse("").split(","))
                .map(String::strip)
                .filter(url -> url.startsWith(scheme) && Settings.isNodeUrl(url))
                .toList();
    }
}
