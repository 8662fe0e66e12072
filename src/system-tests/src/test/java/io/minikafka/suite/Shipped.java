package io.minikafka.suite;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/**
 * A test that follows the manual under Docker, with the built archives and images. It pulls base
 * images, replaces this version's local images, and publishes the examples' ports on loopback, so
 * it runs only when named, with {@code -Dshipped=true}.
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@Tag("shipped")
@EnabledIfSystemProperty(
    named = "shipped",
    matches = "true",
    disabledReason = "needs -Dshipped=true")
public @interface Shipped {}
