package io.minikafka.app.settings;

import io.minikafka.topic.SettingKey;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/** Gives a numeric setting the range of the topic setting that it supplies a value for. */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
@interface RangeOf {
  SettingKey value();
}
