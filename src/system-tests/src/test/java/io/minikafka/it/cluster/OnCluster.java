package io.minikafka.it.cluster;

import io.minikafka.suite.Chaos;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Runs a test class, with those nested in it, on {@link SharedStorage}: every {@code BrokerProcess}
 * is the leader of a cluster. Only with {@code -Pchaos}.
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@Chaos
@ExtendWith(SharedStorage.class)
public @interface OnCluster {}
