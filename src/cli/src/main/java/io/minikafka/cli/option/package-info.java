/** Options and value converters shared by several commands. Main thread only. */
@org.jspecify.annotations.NullMarked
package io.minikafka.cli.option;
