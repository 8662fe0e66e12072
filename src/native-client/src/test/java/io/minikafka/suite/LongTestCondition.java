package io.minikafka.suite;

import java.util.Map;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Skips long tests in a runner that does not filter by tag, such as an IDE, where a package could
 * otherwise take hours. Whatever Maven selects runs.
 */
final class LongTestCondition implements ExecutionCondition {
  private static final Map<String, String> PROPERTY_BY_TAG =
      Map.of("slow", "long", "interop", "interop", "chaos", "chaos");

  @Override
  public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
    if (Boolean.getBoolean("test.filtered")) {
      return ConditionEvaluationResult.enabled("Maven has selected it");
    }
    return context.getTags().stream()
        .map(PROPERTY_BY_TAG::get)
        .filter(property -> property != null && !Boolean.getBoolean(property))
        .findFirst()
        .map(property -> ConditionEvaluationResult.disabled("needs -D" + property + "=true"))
        .orElse(ConditionEvaluationResult.enabled("its suite is on"));
  }
}
