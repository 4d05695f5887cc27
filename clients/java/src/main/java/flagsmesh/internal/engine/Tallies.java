package flagsmesh.internal.engine;

import com.google.gson.JsonObject;
import flagsmesh.Evaluation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;

/** The numbers of equal evaluations. They outlive the versions of a flag. */
public final class Tallies {
    private record Cell(String flag, String variation, String reason) {}

    private final Map<Cell, LongAdder> counters = new ConcurrentHashMap<>();

    public LongAdder of(String flag, Evaluation evaluation) {
        var cell = new Cell(flag, evaluation.variation(), evaluation.reason());
        // `computeIfAbsent` can take a lock, even if the counter exists.
        LongAdder known = counters.get(cell);
        return known != null ? known : counters.computeIfAbsent(cell, absent -> new LongAdder());
    }

    /** Returns the counts since the last call, in the format of a report. Only one thread at a time may call it. */
    public List<JsonObject> drain() {
        var rows = new ArrayList<JsonObject>();
        counters.forEach((cell, counter) -> {
            long count = counter.sum();
            if (count == 0) return;
            counter.add(-count);
            var row = new JsonObject();
            row.addProperty("flag", cell.flag);
            row.addProperty("variation", cell.variation);
            row.addProperty("reason", cell.reason);
            row.addProperty("count", count);
            rows.add(row);
        });
        return rows;
    }
}
