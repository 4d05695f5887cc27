package flagsmesh.internal.engine;

import flagsmesh.Evaluation;
import java.util.Map;
import java.util.function.BooleanSupplier;

/** A compiled flag. */
public final class Flag {
    /** A part of a flag. Null leaves the decision to a later one. */
    interface Step {
        Outcome decide(Map<?, ?> context, Memo memo);
    }

    final BooleanSupplier isOn;
    private final Outcomes outcomes;
    private final Step step;
    private final boolean needsNode;

    Flag(Outcomes outcomes, Step step, BooleanSupplier isOn, boolean needsNode) {
        this.outcomes = outcomes;
        this.step = step;
        this.isOn = isOn;
        this.needsNode = needsNode;
    }

    /** True if some contexts need a node. */
    public boolean needsNode() {
        return needsNode;
    }

    /** Returns null if this context needs a node. */
    public Outcome evaluate(Map<?, ?> context, Memo memo) {
        try {
            return step.decide(context, memo);
        } catch (Interruption cause) {
            return cause.needsNode ? null : outcomes.of(Evaluation.failure("PARSE_ERROR", cause.getMessage()), null);
        }
    }

    /** Evaluates the flag for another one. */
    Evaluation decideOnce(Map<?, ?> context, Memo memo) {
        Outcome outcome = memo.once(this, Outcome.class, () -> evaluate(context, memo));
        if (outcome == null) throw new Interruption("A referenced flag needs a node.", true);
        return outcome.evaluation();
    }
}
