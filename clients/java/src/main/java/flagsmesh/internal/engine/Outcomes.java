package flagsmesh.internal.engine;

import flagsmesh.Evaluation;
import java.util.Map;
import java.util.function.Function;

/** Creates the results of one flag. */
record Outcomes(String key, String version, Map<String, Object> variations, Tallies tallies) {
    Outcome of(Evaluation evaluation, Function<Map<?, ?>, String> exposed) {
        return new Outcome(key, version, evaluation, tallies.of(key, evaluation), exposed);
    }

    /** A variation of null serves the default of the caller. */
    Outcome serving(String variation, String reason, String ruleId) {
        return of(evaluation(variation, reason, ruleId, false), null);
    }

    Evaluation evaluation(String variation, String reason, String ruleId, boolean subjectMissing) {
        if (variation != null && !variations.containsKey(variation)) {
            return Evaluation.failure("PARSE_ERROR", "The variation " + variation + " does not exist.");
        }
        return new Evaluation(variations.get(variation), variation, reason, ruleId, null, null, subjectMissing);
    }
}
