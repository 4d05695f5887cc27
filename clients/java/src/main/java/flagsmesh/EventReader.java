package flagsmesh;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;

/** Reads server-sent events. A Reader would hold the events of a compressed stream back until its buffer is full. */
final class EventReader {
    private static final int EVENT_BYTES_MAX = 256 << 20;

    /** Both components are empty for a comment. */
    record Event(String name, String data) {}

    private final InputStream source;
    private final byte[] buffer = new byte[16 << 10];
    private int next;
    private int end;

    EventReader(InputStream source) {
        this.source = source;
    }

    /** Throws at the end of the stream. */
    Event read() throws IOException {
        var fields = new HashMap<String, String>();
        for (String line = readLine(); !line.isBlank(); line = readLine()) {
            String[] parts = line.split(":", 2);
            if (parts.length == 2) fields.put(parts[0], parts[1].strip());
        }
        return new Event(fields.getOrDefault("event", ""), fields.getOrDefault("data", ""));
    }

    private String readLine() throws IOException {
        var line = new ByteArrayOutputStream();
        while (line.size() <= EVENT_BYTES_MAX) {
            int start = next;
            while (next < end && buffer[next] != '\n') next++;
            line.write(buffer, start, next - start);
            if (next++ < end) return line.toString(StandardCharsets.UTF_8);
            next = 0;
            end = source.read(buffer);
            if (end < 0) throw new IOException("the stream has ended");
        }
        throw new IOException("an event is too large");
    }
}
