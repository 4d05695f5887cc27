package flagsmesh.internal.engine;

import com.google.gson.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/** Serves variations by percentage. */
final class Rollout implements Flag.Step {
    /** The buckets of a variation up to {@code end}. {@code unsplit} is for contexts without a subject. */
    private record Share(double end, Outcome split, Outcome unsplit) {}

    private final Buckets buckets;
    private final Timeline timeline;
    private final boolean isLinear;
    private final LongSupplier clock;
    /** The shares before the first step of the schedule, and after each step. */
    private final List<Share[]> stages = new ArrayList<>();

    Rollout(JsonObject rollout, String ruleId, boolean hasExperiment, Outcomes outcomes, LongSupplier clock) {
        var schedule = Json.objects(rollout, "schedule");
        this.clock = schedule.isEmpty() ? () -> 0 : clock;
        buckets = Buckets.compile(rollout, outcomes.key(), clock);
        timeline = new Timeline(schedule);
        isLinear = Json.text(rollout, "curve", "").equals("linear");
        boolean isCompared =
                hasExperiment || Stream.of("guards", "bandit", "waitingSteps").anyMatch(rollout::has);
        stages.add(sharesOf(rollout, ruleId, isCompared, outcomes));
        for (JsonObject step : schedule) stages.add(sharesOf(step, ruleId, isCompared, outcomes));
    }

    private Share[] sharesOf(JsonObject stage, String ruleId, boolean isCompared, Outcomes outcomes) {
        var shares = new ArrayList<Share>();
        double end = 0;
        for (JsonObject weight : Json.objects(stage, "weights")) {
            end = Math.round((end + weight.get("weight").getAsDouble()) * 10) / 10.0;
            String variation = weight.get("variation").getAsString();
            var served = outcomes.evaluation(variation, "SPLIT", ruleId, false);
            var split = outcomes.of(served, isCompared && served.errorCode() == null ? buckets.subject() : null);
            shares.add(
                    new Share(end, split, outcomes.of(outcomes.evaluation(variation, "DEFAULT", ruleId, true), null)));
        }
        return shares.toArray(Share[]::new);
    }

    @Override
    public Outcome decide(Map<?, ?> context, Memo memo) {
        String subject = buckets.subject().apply(context);
        if (subject != null) return shareOf(buckets.bucket().applyAsDouble(subject)).split;
        return switch (buckets.withoutSubject()) {
            case FIRST_WEIGHT -> shareOf(0).unsplit;
            case LAST_WEIGHT -> shareOf(Double.POSITIVE_INFINITY).unsplit;
            case FALLTHROUGH -> null;
        };
    }

    private Share shareOf(double bucket) {
        long nowMs = clock.getAsLong();
        int stage = timeline.passed(nowMs);
        double progress = isLinear ? timeline.progress(nowMs) : 0;
        Share[] shares = stages.get(stage);
        for (int index = 0; index < shares.length - 1; index++) {
            double end = shares[index].end;
            if (progress > 0) end += (stages.get(stage + 1)[index].end - end) * progress;
            if (bucket < end) return shares[index];
        }
        return shares[shares.length - 1];
    }
}
