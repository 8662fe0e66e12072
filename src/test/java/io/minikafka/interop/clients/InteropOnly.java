package io.minikafka.interop.clients;

import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** Marks a test that is too slow for the default build. */
@Retention(RetentionPolicy.RUNTIME)
@EnabledIfSystemProperty(
    named = "interop",
    matches = "true",
    disabledReason = "slow; enable with -Pinterop")
@interface InteropOnly {}
