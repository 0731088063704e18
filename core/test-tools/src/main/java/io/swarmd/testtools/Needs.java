package io.swarmd.testtools;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.platform.commons.support.AnnotationSupport;

/**
 * Moves a test, or all tests of a class, to the longer run, and skips them there on machines without these programs.
 * {@link Tools#ROOT} asks for root. Within a test that is tagged {@code longer}, {@link Tools#need} skips in the same way.
 */
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
@Tag("longer")
@ExtendWith(Needs.Condition.class)
public @interface Needs {

  /** Names of programs, looked for in the search path. */
  String[] value();

  /** Evaluated by JUnit. */
  final class Condition implements ExecutionCondition {
    @Override
    public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext test) {
      return test.getElement().flatMap(element -> AnnotationSupport.findAnnotation(element, Needs.class))
          .flatMap(needs -> Tools.missing(needs.value()))
          .map(ConditionEvaluationResult::disabled)
          .orElseGet(() -> ConditionEvaluationResult.enabled("all programs are there"));
    }
  }
}
