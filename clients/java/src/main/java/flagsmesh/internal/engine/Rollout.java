package flagsmesh.internal.engine;

import com.google.gson.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/** Serves variations by percentage. */
final class Rollout {
    private static final double LAST_BUCKET = 9_999.9;

    /** The buckets of a variation up to {@code end}. The last two outcomes are for contexts without a subject. */
    private record Share(String variation, double end, Outcome split, Outcome unsplit, Outcome forAll) {}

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
            var unsplit = outcomes.of(outcomes.evaluation(variation, "DEFAULT", ruleId, true), null);
            var forAll = outcomes.of(outcomes.evaluation(variation, "DEFAULT", ruleId, false), null);
            shares.add(new Share(variation, end, split, unsplit, forAll));
        }
        return shares.toArray(Share[]::new);
    }

    Flag.Step step(String offVariation, boolean isRule) {
        return (context, memo) -> {
            String subject = buckets.subject().apply(context);
            if (subject != null) return shareOf(buckets.bucket().applyAsDouble(subject)).split;
            Share first = shareOf(0);
            Share last = shareOf(Double.POSITIVE_INFINITY);
            // A last weight of 0 could turn on a flag at 0%, and so could the caller's default after the fallthrough.
            return switch (buckets.withoutSubject()) {
                case FIRST_WEIGHT -> withoutSubject(first);
                case LAST_WEIGHT -> isOffForAll(first, last, offVariation) ? first.forAll : withoutSubject(last);
                case FALLTHROUGH -> !isRule && isOffForAll(first, first, offVariation) ? first.forAll : null;
            };
        };
    }

    /** {@code false} means off, unless the other share has the off variation. */
    private boolean isOffForAll(Share first, Share other, String offVariation) {
        var served = withoutSubject(first).evaluation();
        if (served.errorCode() != null || served.subjectMissing()) return false;
        return first.variation.equals(offVariation)
                || Boolean.FALSE.equals(served.value()) && !other.variation.equals(offVariation);
    }

    /** If every subject gets this share, as at 0%, then none is needed. */
    @SuppressWarnings("PMD.CompareObjectsWithEquals") // Two shares can be equal.
    private Outcome withoutSubject(Share served) {
        return served == shareOf(0) && served == shareOf(LAST_BUCKET) ? served.forAll : served.unsplit;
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
