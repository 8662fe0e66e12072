/**
 * Text as people write and read it: file encodings, units and control characters. Shared by the
 * command line and the broker's settings. Everything here is stateless and safe on any thread.
 */
@org.jspecify.annotations.NullMarked
package io.minikafka.text;
