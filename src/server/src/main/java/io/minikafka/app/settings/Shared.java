package io.minikafka.app.settings;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * The brokers of a cluster must agree on this setting, because a leader with another value could
 * expose, delete or misread the cluster's data. Of a file, only its presence is compared.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
@interface Shared {}
