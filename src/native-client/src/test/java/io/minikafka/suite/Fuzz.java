package io.minikafka.suite;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledIfEnvironmentVariable;

/**
 * A test that Jazzer drives. It runs only when named, with {@code JAZZER_FUZZ=1}, because Jazzer's
 * instrumentation slows every later test in the JVM. Each needs its own part in {@code
 * .ci/release}.
 */
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
@Tag("fuzz")
@EnabledIfEnvironmentVariable(
    named = "JAZZER_FUZZ",
    matches = "1",
    disabledReason = "needs JAZZER_FUZZ=1")
public @interface Fuzz {}
