package io.minikafka.app.settings;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/** The valid values of a numeric setting. Both limits are inclusive. */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
@interface Range {
  long NONE = Long.MIN_VALUE;
  long KIB = 1024;
  long MIB = 1024 * KIB;
  long GIB = 1024 * MIB;
  long DAY_MS = 24 * 60 * 60 * 1000L;

  long min();

  long max() default Long.MAX_VALUE;

  /** A value below the minimum with a special meaning, such as 0 for disabled. */
  long or() default NONE;
}
