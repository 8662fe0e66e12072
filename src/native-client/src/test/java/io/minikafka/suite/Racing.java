package io.minikafka.suite;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;

/**
 * An {@link Extended} test whose threads race. It runs after the other tests of its module, in a
 * JVM with the C2 compiler, whose code allows more interleavings.
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@Tag("racing")
@Extended
public @interface Racing {}
