package io.minikafka.suite;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;

/**
 * A process test that a plain {@code verify} runs too. It must be short, and need neither root nor
 * an outside program. Without this annotation, an {@code *IT} runs in {@code .ci/run}.
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@Tag("quick")
public @interface Quick {}
