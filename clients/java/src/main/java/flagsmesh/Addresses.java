package flagsmesh;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.Socket;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Finds a working address for a host name that has several, because HttpClient only tries the first. */
final class Addresses {
    private static final int PROBE_MS = 1_000;

    private final ProxySelector proxies;
    /** By host and port, for hosts whose first address is down. */
    private final Map<String, String> substitutes = new ConcurrentHashMap<>();

    Addresses(ProxySelector proxies) {
        this.proxies = proxies;
    }

    URI resolve(URI url) {
        String substitute = substitutes.get(url.getAuthority());
        if (substitute == null) return url;
        return URI.create(url.getScheme() + "://" + substitute + url.getRawPath() + "?" + url.getRawQuery());
    }

    /** Selects the first address that accepts a connection. */
    void probe(URI url) throws UnknownHostException {
        if (!proxies.select(url).stream().allMatch(Proxy.NO_PROXY::equals)) return;
        InetAddress[] all = InetAddress.getAllByName(url.getHost());
        int port = url.getPort() > 0 ? url.getPort() : url.getScheme().equals("https") ? 443 : 80;
        int index = 0;
        while (all.length > 1 && index < all.length && !accepts(all[index], port)) index++;
        if (index == 0 || index == all.length) {
            substitutes.remove(url.getAuthority());
            return;
        }
        String address = all[index].getHostAddress();
        substitutes.put(url.getAuthority(), (address.contains(":") ? "[" + address + "]" : address) + ":" + port);
    }

    private static boolean accepts(InetAddress address, int port) {
        try (var socket = new Socket(Proxy.NO_PROXY)) {
            socket.connect(new InetSocketAddress(address, port), PROBE_MS);
            return true;
        } catch (IOException down) {
            return false;
        }
    }
}
