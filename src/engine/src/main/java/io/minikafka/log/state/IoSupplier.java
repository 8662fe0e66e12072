package io.minikafka.log.state;

import java.io.IOException;

/** Work that returns a value and may fail with an I/O error. */
public interface IoSupplier<T> {
  T run() throws IOException;
}
