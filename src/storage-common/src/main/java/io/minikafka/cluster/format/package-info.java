/**
 * The bytes that a cluster stores: the root record, and the entries of file operations in log and
 * snapshot ledgers. No I/O and no threads.
 */
@NullMarked
package io.minikafka.cluster.format;

import org.jspecify.annotations.NullMarked;
