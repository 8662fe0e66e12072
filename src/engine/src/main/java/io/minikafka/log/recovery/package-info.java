/**
 * Startup recovery, one thread per log. {@code LogRecovery} reads the files, {@code Verdict} tells
 * a torn write from corruption, and {@code LogTruncator} truncates the torn write.
 */
@NullMarked
package io.minikafka.log.recovery;

import org.jspecify.annotations.NullMarked;
