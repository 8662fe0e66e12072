package io.minikafka.cli.produce;

import io.minikafka.client.ProducerRecord;
import java.io.IOException;

/** A step between the input of {@code produce} and its producer. One thread. */
interface RecordSink {
  void accept(ProducerRecord record) throws IOException;

  /** Passes on what it holds. Called at the end, and before waiting for input. */
  default void flush() throws IOException {}
}
