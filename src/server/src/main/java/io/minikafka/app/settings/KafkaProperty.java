package io.minikafka.app.settings;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * The properties of a Kafka broker from which {@code serve --kafka-env} takes a numeric or boolean
 * setting. Every setting for topics, groups and the Kafka protocol must have this annotation, with
 * an empty list if no property translates directly.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
@interface KafkaProperty {
  /** The first that is present wins, as in Kafka. Names may end in hours or minutes. */
  String[] value();
}
