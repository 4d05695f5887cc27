package flagsmesh.internal.engine;

import com.google.gson.JsonObject;
import java.util.List;

/** The times of the steps of a schedule, in ascending order. */
final class Timeline {
    private final double[] startsMs;

    Timeline(List<JsonObject> schedule) {
        startsMs = schedule.stream()
                .mapToDouble(step -> Values.toInstant(step.get("at").getAsString()))
                .toArray();
    }

    int passed(long nowMs) {
        int count = 0;
        while (count < startsMs.length && startsMs[count] <= nowMs) count++;
        return count;
    }

    /** Returns the elapsed fraction of the time between two steps, or 0 outside the schedule. */
    double progress(long nowMs) {
        int next = passed(nowMs);
        if (next == 0 || next == startsMs.length) return 0;
        return (nowMs - startsMs[next - 1]) / (startsMs[next] - startsMs[next - 1]);
    }
}
