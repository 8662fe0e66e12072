/**
 * Times a connection's requests for storage that writes only a few times a second, and detects
 * clients that wait for many writes in a row. Any thread; nothing blocks.
 */
@NullMarked
package io.minikafka.broker.data.pacing;

import org.jspecify.annotations.NullMarked;
