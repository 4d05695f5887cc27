package flagsmesh.openfeature;

import dev.openfeature.sdk.ErrorCode;
import dev.openfeature.sdk.EvaluationContext;
import dev.openfeature.sdk.EventProvider;
import dev.openfeature.sdk.ImmutableMetadata;
import dev.openfeature.sdk.Metadata;
import dev.openfeature.sdk.ProviderEvaluation;
import dev.openfeature.sdk.ProviderEventDetails;
import dev.openfeature.sdk.Structure;
import dev.openfeature.sdk.TrackingEventDetails;
import dev.openfeature.sdk.Value;
import dev.openfeature.sdk.exceptions.FatalError;
import dev.openfeature.sdk.exceptions.GeneralError;
import flagsmesh.Context;
import flagsmesh.Evaluation;
import flagsmesh.FlagsClient;
import flagsmesh.NodeException;
import flagsmesh.State;
import flagsmesh.Status;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** A provider for OpenFeature. It evaluates with a client, which its caller closes. */
@SuppressWarnings("exports") // A transitive requirement would force OpenFeature on every application.
public final class FlagsMeshProvider extends EventProvider {
    private final FlagsClient client;
    private volatile List<Runnable> stops = List.of();

    public FlagsMeshProvider(FlagsClient client) {
        this.client = client;
    }

    @Override
    public Metadata getMetadata() {
        return () -> "flags-mesh";
    }

    /** Fails without flags. The provider becomes ready when a node sends them. */
    @Override
    public void initialize(EvaluationContext context) {
        Status status = client.status();
        boolean hasFlags = status.state() != State.STARTING;
        stops = List.of(
                client.onChange(this::onChange),
                client.onState(hasFlags ? State.READY : State.STARTING, this::onState));
        if (hasFlags) return;
        NodeException error = status.error();
        if (error != null && error.isRefusedKey()) throw new FatalError(error.getMessage());
        throw new GeneralError("No node has sent the flags yet.", error);
    }

    @Override
    public void shutdown() {
        stops.forEach(Runnable::run);
        client.flush();
        super.shutdown();
    }

    private void onChange(List<String> keys) {
        emitProviderConfigurationChanged(
                ProviderEventDetails.builder().flagsChanged(keys).build());
    }

    private void onState(State state) {
        if (state == State.READY)
            emitProviderReady(ProviderEventDetails.builder().build());
        if (state == State.STALE)
            emitProviderStale(ProviderEventDetails.builder().build());
    }

    @Override
    public void track(String event, EvaluationContext context, TrackingEventDetails details) {
        client.track(
                event,
                contextOf(context),
                details == null ? null : details.getValue().orElse(null));
    }

    @Override
    public ProviderEvaluation<Boolean> getBooleanEvaluation(String key, Boolean fallback, EvaluationContext context) {
        return resolve(key, fallback, context, value -> value instanceof Boolean typed ? typed : null);
    }

    @Override
    public ProviderEvaluation<String> getStringEvaluation(String key, String fallback, EvaluationContext context) {
        return resolve(key, fallback, context, value -> value instanceof String typed ? typed : null);
    }

    @Override
    public ProviderEvaluation<Integer> getIntegerEvaluation(String key, Integer fallback, EvaluationContext context) {
        return resolve(
                key,
                fallback,
                context,
                value -> value instanceof Double number && number == number.intValue() ? number.intValue() : null);
    }

    @Override
    public ProviderEvaluation<Double> getDoubleEvaluation(String key, Double fallback, EvaluationContext context) {
        return resolve(key, fallback, context, value -> value instanceof Double typed ? typed : null);
    }

    @Override
    public ProviderEvaluation<Value> getObjectEvaluation(String key, Value fallback, EvaluationContext context) {
        // A Value can also hold a scalar, so the fallback shows what the caller expects.
        boolean acceptsScalar = fallback == null || !fallback.isStructure() && !fallback.isList();
        return resolve(
                key,
                fallback,
                context,
                value -> acceptsScalar || value instanceof Map || value instanceof List
                        ? Value.objectToValue(value)
                        : null);
    }

    /** {@code convert} returns null for a value of another type. */
    private <T> ProviderEvaluation<T> resolve(
            String key, T fallback, EvaluationContext context, Function<Object, T> convert) {
        Evaluation evaluation = client.evaluate(key, contextOf(context));
        if (evaluation.errorCode() != null)
            return failure(fallback, ErrorCode.valueOf(evaluation.errorCode()), evaluation.errorDetails());
        if (evaluation.subjectMissing())
            return failure(fallback, ErrorCode.TARGETING_KEY_MISSING, "The context lacks the subject of the rollout.");
        T value = evaluation.value() == null ? fallback : convert.apply(evaluation.value());
        if (value == null && evaluation.value() != null) {
            return failure(
                    fallback,
                    ErrorCode.TYPE_MISMATCH,
                    "The variation " + evaluation.variation() + " has another type.");
        }
        return ProviderEvaluation.<T>builder()
                .value(value)
                .variant(evaluation.variation())
                .reason(evaluation.reason())
                .flagMetadata(metadataOf(key, evaluation))
                .build();
    }

    private ImmutableMetadata metadataOf(String key, Evaluation evaluation) {
        var metadata = ImmutableMetadata.builder();
        client.metadata(key).forEach((name, value) -> {
            if (value instanceof String text) metadata.addString(name, text);
            if (value instanceof Double number) metadata.addDouble(name, number);
            if (value instanceof Boolean truth) metadata.addBoolean(name, truth);
        });
        if (evaluation.ruleId() != null) metadata.addString("ruleId", evaluation.ruleId());
        return metadata.build();
    }

    private static <T> ProviderEvaluation<T> failure(T fallback, ErrorCode code, String message) {
        return ProviderEvaluation.<T>builder()
                .value(fallback)
                .reason("ERROR")
                .errorCode(code)
                .errorMessage(message)
                .build();
    }

    private static Context contextOf(EvaluationContext context) {
        return context == null ? Context.empty() : Context.of(unwrap(context));
    }

    /** Replaces {@code asObjectMap}, which throws for a Long. */
    private static Map<String, Object> unwrap(Structure structure) {
        var attributes = new HashMap<String, Object>();
        structure.asUnmodifiableMap().forEach((name, value) -> attributes.put(name, unwrap(value)));
        return attributes;
    }

    private static Object unwrap(Value value) {
        if (value == null) return null;
        if (value.isStructure()) return unwrap(value.asStructure());
        return value.isList()
                ? value.asList().stream().map(FlagsMeshProvider::unwrap).toList()
                : value.asObject();
    }
}
