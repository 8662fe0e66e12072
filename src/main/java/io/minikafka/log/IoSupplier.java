package io.minikafka.log;

import java.io.IOException;

/** Work that returns a value and may fail with an I/O error. */
interface IoSupplier<T> {
  T run() throws IOException;
}
