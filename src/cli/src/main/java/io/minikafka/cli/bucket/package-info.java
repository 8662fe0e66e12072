/** The {@code bucket} commands, which call {@code BucketService}. */
@org.jspecify.annotations.NullMarked
package io.minikafka.cli.bucket;
