/**
 * Reads stored records, native or Kafka, after verifying their checksums. The bytes stay off the
 * heap, and a scan holds no file or scratch memory between reads. Calls block; each object serves
 * one thread at a time.
 */
@NullMarked
package io.minikafka.broker.records.scan;

import org.jspecify.annotations.NullMarked;
