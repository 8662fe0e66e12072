/** The flags of {@code minikafka storage}. The storage node's build compiles this package too. */
@NullMarked
package io.minikafka.cli.storage;

import org.jspecify.annotations.NullMarked;
