package flagsmesh;

/**
 * The result of a flag for a context. Components without a value are null.
 *
 * @param value a Boolean, Double or String, or an unmodifiable List or Map; null if the default of the caller applies
 * @param variation the name of the value
 * @param reason STATIC, TARGETING_MATCH, SPLIT, DEFAULT, DISABLED or ERROR
 * @param ruleId the id of the matching rule
 * @param errorCode an error code of OpenFeature, such as FLAG_NOT_FOUND
 * @param errorDetails the cause of the error
 * @param subjectMissing true if a percentage has decided for a context without its subject
 */
public record Evaluation(
        Object value,
        String variation,
        String reason,
        String ruleId,
        String errorCode,
        String errorDetails,
        boolean subjectMissing) {
    /** Returns an evaluation without a value. */
    public static Evaluation failure(String code, String details) {
        return new Evaluation(null, null, "ERROR", null, code, details, false);
    }
}
