package io.minikafka.suite;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;

/**
 * A unit test that a plain {@code verify} leaves to {@code .ci/run}, because it is slow or needs an
 * outside program. A {@code @QuarkusTest} is left out without this annotation.
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@Tag("extended")
public @interface Extended {}
