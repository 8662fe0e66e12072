/** Key compaction. {@code LogCleaner} runs one log at a time on the worker threads. */
@NullMarked
package io.minikafka.log.compact;

import org.jspecify.annotations.NullMarked;
