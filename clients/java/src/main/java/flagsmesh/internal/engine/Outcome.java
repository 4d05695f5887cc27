package flagsmesh.internal.engine;

import flagsmesh.Evaluation;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;

/**
 * A possible result of a flag. The compiler creates them in advance.
 *
 * @param exposed returns the subject if an experiment, a guard or a bandit compares the variations, and is otherwise null
 */
public record Outcome(
        String flag, String version, Evaluation evaluation, LongAdder tally, Function<Map<?, ?>, String> exposed) {}
