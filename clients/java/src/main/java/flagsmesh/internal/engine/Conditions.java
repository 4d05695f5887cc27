package flagsmesh.internal.engine;

import com.google.gson.JsonObject;
import flagsmesh.Evaluation;
import java.time.DayOfWeek;
import java.time.Instant;
import java.time.ZoneId;
import java.time.temporal.ChronoField;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;

/** Compiles the conditions of one flag or segment. */
final class Conditions {
    private static final List<String> WEEKDAYS = List.of("mon", "tue", "wed", "thu", "fri", "sat", "sun");

    interface Test {
        boolean holds(Map<?, ?> context, Memo memo);
    }

    record Segment(Test test, boolean needsNode) {}

    private final Ruleset ruleset;
    /** True if some contexts need a node. */
    boolean needsNode;

    Conditions(Ruleset ruleset) {
        this.ruleset = ruleset;
    }

    Interruption leaveToNode() {
        needsNode = true;
        return new Interruption("The flag needs a node.", true);
    }

    /** Returns null for a missing flag, and for circular references. */
    Flag referencedFlag(String key) {
        Flag flag = ruleset.referencedFlag(key);
        needsNode |= flag != null && flag.needsNode();
        return flag;
    }

    Segment compileSegment(JsonObject definition) {
        if (definition.has("idSalt")) return new Segment(leaveToNode()::raise, true);
        var listed = new HashMap<String, Boolean>();
        for (String id : Json.texts(definition, "included")) listed.put(id, true);
        for (String id : Json.texts(definition, "excluded")) listed.put(id, false);
        Test test = definition.has("if") ? compile(Json.object(definition, "if")) : (context, memo) -> false;
        Test includes = (context, memo) -> {
            Boolean isListed = listed.get(Values.subjectText(context.get("targetingKey")));
            return isListed != null ? isListed : memo.once(test, Boolean.class, () -> test.holds(context, memo));
        };
        return new Segment(includes, needsNode);
    }

    Test compile(JsonObject condition) {
        try {
            if (condition.has("asText")) return asText(condition);
            if (condition.has("attribute")) return comparison(condition);
            if (condition.has("all")) return untilFirst(false, Json.objects(condition, "all"));
            if (condition.has("any")) return untilFirst(true, Json.objects(condition, "any"));
            if (condition.has("not")) return negated(compile(Json.object(condition, "not")));
            if (condition.has("some") || condition.has("every")) return ofItems(condition);
            if (condition.has("segment"))
                return inSegment(condition.get("segment").getAsString());
            if (condition.has("flag"))
                return serves(condition.get("flag").getAsString(), Json.texts(condition, "variations"));
            if (condition.has("bucket")) return inBucket(Json.object(condition, "bucket"));
            if (condition.has("nullAt")) return nullAt(Json.texts(condition, "nullAt"));
            if (condition.has("during")) return during(Json.object(condition, "during"));
            return leaveToNode()::raise;
        } catch (RuntimeException unreadable) {
            return leaveToNode()::raise;
        }
    }

    private Test comparison(JsonObject condition) {
        var read = Values.attribute(condition.get("attribute").getAsString());
        var values = Values.items(Json.value(condition.get("values")));
        var operators = new Operators(values, Json.isTrue(condition, "caseInsensitive"), ruleset.clock);
        var compare = operators.compile(condition.get("op").getAsString());
        return (context, memo) -> compare.test(read.apply(context));
    }

    private Test asText(JsonObject condition) {
        var read = Values.attribute(condition.get("attribute").getAsString());
        Test test = compile(Json.object(condition, "asText"));
        return (context, memo) -> test.holds(Map.of("text", Values.anyText(read.apply(context))), memo);
    }

    private Test untilFirst(boolean decisive, List<JsonObject> conditions) {
        Test[] tests = conditions.stream().map(this::compile).toArray(Test[]::new);
        return (context, memo) -> {
            for (Test test : tests) {
                if (test.holds(context, memo) == decisive) return decisive;
            }
            return !decisive;
        };
    }

    private static Test nullAt(List<String> path) {
        return (context, memo) -> {
            Object value = context;
            for (String step : path) {
                if (!(value instanceof Map<?, ?> map) || !map.containsKey(step)) return false;
                value = map.get(step);
            }
            return value == null;
        };
    }

    private static Test negated(Test test) {
        return (context, memo) -> !test.holds(context, memo);
    }

    private Test ofItems(JsonObject condition) {
        boolean isSome = condition.has("some");
        var read = Values.attribute(condition.get(isSome ? "some" : "every").getAsString());
        Test test = compile(Json.object(condition, "if"));
        return (context, memo) -> {
            List<?> items = Values.items(read.apply(context));
            for (Object item : items) {
                Map<?, ?> own = item instanceof Map<?, ?> map ? map : Collections.singletonMap("item", item);
                if (test.holds(own, memo) == isSome) return isSome;
            }
            return !isSome && !items.isEmpty();
        };
    }

    private Test inSegment(String key) {
        Segment segment = ruleset.referencedSegment(key);
        if (segment == null) return new Interruption("The segment " + key + " is missing or circular.", false)::raise;
        needsNode |= segment.needsNode;
        return segment.test;
    }

    private Test serves(String key, List<String> variations) {
        Flag flag = referencedFlag(key);
        var invalid = new Interruption("The flag " + key + " is missing, is circular or returns an error.", false);
        if (flag == null) return invalid::raise;
        return (context, memo) -> {
            Evaluation evaluation = flag.decideOnce(context, memo);
            if (evaluation.errorCode() != null) throw invalid;
            return variations.contains(evaluation.variation());
        };
    }

    private Test inBucket(JsonObject bucketing) {
        var buckets = Buckets.compile(bucketing, "", ruleset.clock);
        double below = bucketing.get("below").getAsDouble();
        boolean withoutSubject = buckets.withoutSubject() == Buckets.WithoutSubject.FIRST_WEIGHT && below > 0;
        return (context, memo) -> {
            String subject = buckets.subject().apply(context);
            return subject == null ? withoutSubject : buckets.bucket().applyAsDouble(subject) < below;
        };
    }

    private Test during(JsonObject window) {
        var zone = ZoneId.of(Json.text(window, "timeZone", "UTC"));
        var names = window.has("days") ? Json.texts(window, "days") : WEEKDAYS;
        var days = names.stream()
                .map(name -> DayOfWeek.of(WEEKDAYS.indexOf(name) + 1))
                .toList();
        int first = minuteOf(Json.text(window, "from", "00:00"));
        int last = minuteOf(Json.text(window, "to", "24:00"));
        LongSupplier clock = ruleset.clock;
        return (context, memo) -> {
            var local = Instant.ofEpochMilli(clock.getAsLong()).atZone(zone);
            int minute = local.get(ChronoField.MINUTE_OF_DAY);
            boolean hasBegun = minute >= first && days.contains(local.getDayOfWeek());
            // A window past midnight belongs to the day on which it begins.
            return first < last
                    ? hasBegun && minute < last
                    : hasBegun
                            || minute < last
                                    && days.contains(local.getDayOfWeek().minus(1));
        };
    }

    private static int minuteOf(String time) {
        String[] parts = time.split(":");
        return Integer.parseInt(parts[0]) * 60 + Integer.parseInt(parts[1]);
    }
}
