package io.minikafka.suite;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/**
 * A test that also starts the last release, which must be built with {@code -Pcluster}. It runs
 * only when {@code -Dit.test} names it.
 */
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
@Tag("upgrade")
@EnabledIfSystemProperty(
    named = "it.previous.launcher",
    matches = ".+",
    disabledReason = "needs -Dit.previous.launcher=PATH of the last release")
public @interface Upgrade {}
