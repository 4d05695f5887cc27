package flagsmesh.internal.engine;

import com.google.gson.JsonObject;
import flagsmesh.Evaluation;
import flagsmesh.internal.engine.Conditions.Test;
import flagsmesh.internal.engine.Flag.Step;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;

/** Compiles one flag. The steps must not refer to this object, which would keep its ruleset in memory. */
final class FlagCompiler {
    /** The variation that a node serves instead of rules that this client would misread. */
    private static final String NEWER_SCHEMA = "requires a newer client";
    /** The attributes of individual targets that win against others, the strongest last. */
    private static final List<String> STRONG_TARGETS = List.of("version", "group", "targetingKey");

    private static final int COVERAGE_SEED = 1;

    private record Targets(Function<Map<?, ?>, Object> read, Map<String, Object> variations) {}

    private final JsonObject definition;
    private final Conditions conditions;
    private final Outcomes outcomes;
    private final LongSupplier clock;
    private final String offVariation;

    FlagCompiler(JsonObject definition, Ruleset ruleset) {
        this.definition = definition;
        conditions = new Conditions(ruleset);
        clock = ruleset.clock;
        offVariation = Json.text(definition, "offVariation", null);
        var variations = Json.map(Json.object(definition, "variations"));
        outcomes = new Outcomes(
                Json.text(definition, "key", ""), Json.text(definition, "version", ""), variations, ruleset.tallies);
    }

    /** A node evaluates what the client cannot read. */
    Flag compile() {
        try {
            boolean enabled = Json.isTrue(definition, "enabled");
            Outcome off = outcomes.serving(offVariation, "DISABLED", null);
            var schedule = Json.objects(definition, "switchSchedule");
            Step on = enabled || !schedule.isEmpty() ? targeting(off) : always(off);
            if (schedule.isEmpty()) return new Flag(outcomes, on, () -> enabled, conditions.needsNode);
            BooleanSupplier isOn = scheduledSwitch(enabled, schedule, clock);
            Step step = (context, memo) -> isOn.getAsBoolean() ? on.decide(context, memo) : off;
            return new Flag(outcomes, step, isOn, conditions.needsNode);
        } catch (RuntimeException unreadable) {
            return new Flag(outcomes, conditions.leaveToNode()::raise, () -> true, true);
        }
    }

    private static BooleanSupplier scheduledSwitch(boolean enabled, List<JsonObject> schedule, LongSupplier clock) {
        var timeline = new Timeline(schedule);
        var states = new ArrayList<>(List.of(enabled));
        for (JsonObject step : schedule) states.add(Json.isTrue(step, "enabled"));
        return () -> states.get(timeline.passed(clock.getAsLong()));
    }

    private Step targeting(Outcome off) {
        var steps = new ArrayList<Step>();
        for (JsonObject prerequisite : Json.objects(definition, "prerequisites"))
            steps.add(prerequisite(prerequisite, off));
        JsonObject overrides = Json.object(definition, "overrides");
        if (overrides.keySet().stream()
                .anyMatch(name -> Json.object(overrides, name).size() > 0)) {
            steps.add(definition.has("idSalt") ? conditions.leaveToNode()::raise : targets(overrides, offVariation));
        }
        var rules = Json.objects(definition, "rules");
        Step fallthrough = fallthrough(steps.isEmpty() && rules.isEmpty() ? "STATIC" : "DEFAULT");
        for (JsonObject rule : rules) steps.add(rule(rule, fallthrough));
        steps.add(fallthrough);
        return firstOf(steps.toArray(Step[]::new));
    }

    private Step prerequisite(JsonObject prerequisite, Outcome off) {
        String key = prerequisite.get("flag").getAsString();
        String details = "The prerequisite " + key + " is missing, is circular or returns an error.";
        Evaluation served = off.evaluation();
        var error = new Evaluation(served.value(), served.variation(), "ERROR", null, "PARSE_ERROR", details, false);
        Outcome failed = outcomes.of(error, null);
        Flag flag = conditions.referencedFlag(key);
        if (flag == null) return always(failed);
        var variations = Json.texts(prerequisite, "variations");
        boolean mustBeOn = Json.isTrue(prerequisite, "enabled");
        return (context, memo) -> {
            Evaluation evaluation = flag.decideOnce(context, memo);
            if (evaluation.errorCode() != null) return failed;
            return variations.contains(evaluation.variation()) && (!mustBeOn || flag.isOn.getAsBoolean()) ? null : off;
        };
    }

    /** The off variation wins, and otherwise the last match. */
    private Step targets(JsonObject overrides, String off) {
        List<Targets> levels = overrides.keySet().stream()
                .sorted(Comparator.<String>comparingInt(STRONG_TARGETS::indexOf)
                        .thenComparing(Comparator.naturalOrder()))
                .map(name -> new Targets(Values.attribute(name), Json.map(Json.object(overrides, name))))
                .toList();
        var served = new HashMap<Object, Outcome>();
        for (Targets level : levels) {
            for (Object name : new HashSet<>(level.variations.values())) {
                served.put(name, outcomes.serving((String) name, "TARGETING_MATCH", null));
            }
        }
        return (context, memo) -> {
            Object chosen = null;
            for (Targets level : levels) {
                for (Object item : Values.items(level.read.apply(context))) {
                    chosen = level.variations.getOrDefault(Values.subjectText(item), chosen);
                    if (chosen != null && chosen.equals(off)) return served.get(off);
                }
            }
            return served.get(chosen);
        };
    }

    private Step rule(JsonObject rule, Step fallthrough) {
        Test test = conditions.compile(Json.object(rule, "if"));
        JsonObject serve = Json.object(rule, "serve");
        Step step = covered(
                serve, firstOf(serve(serve, "TARGETING_MATCH", Json.text(rule, "id", null)), fallthrough), null);
        return (context, memo) -> test.holds(context, memo) ? step.decide(context, memo) : null;
    }

    private Step fallthrough(String reason) {
        Step nothing = always(outcomes.serving(null, "DEFAULT", null));
        JsonObject serve = Json.object(definition, "fallthrough");
        if (serve.size() == 0) return nothing;
        return covered(
                serve, firstOf(serve(serve, reason, null), nothing), outcomes.serving(offVariation, "DEFAULT", null));
    }

    /** Serves {@code outside} to the subjects that the coverage of a rollout leaves out. */
    private Step covered(JsonObject serve, Step step, Outcome outside) {
        JsonObject rollout = Json.object(serve, "rollout");
        if (!rollout.has("coverage")) return step;
        double coverage = rollout.get("coverage").getAsDouble();
        if (coverage == 0) return (context, memo) -> outside;
        var buckets = Buckets.own(rollout, outcomes.key(), COVERAGE_SEED);
        return (context, memo) -> {
            String subject = buckets.subject().apply(context);
            return subject == null || buckets.bucket().applyAsDouble(subject) < coverage
                    ? step.decide(context, memo)
                    : outside;
        };
    }

    private Step serve(JsonObject serve, String reason, String ruleId) {
        if (serve.has("rollout")) {
            var rollout =
                    new Rollout(Json.object(serve, "rollout"), ruleId, definition.has("experiment"), outcomes, clock);
            return rollout.step(offVariation, reason.equals("TARGETING_MATCH"));
        }
        String variation = Json.text(serve, "variation", NEWER_SCHEMA);
        boolean isUnknown =
                variation.equals(NEWER_SCHEMA) && !outcomes.variations().containsKey(variation);
        return isUnknown ? conditions.leaveToNode()::raise : always(outcomes.serving(variation, reason, ruleId));
    }

    private static Step always(Outcome outcome) {
        return (context, memo) -> outcome;
    }

    private static Step firstOf(Step... steps) {
        return (context, memo) -> {
            for (Step step : steps) {
                Outcome outcome = step.decide(context, memo);
                if (outcome != null) return outcome;
            }
            return null;
        };
    }
}
