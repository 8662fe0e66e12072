package io.minikafka.main;

import java.io.OutputStream;

/** Writes to the current {@code System.err}, which {@code serve} replaces with a queue. */
@SuppressWarnings("SystemOut")
final class StandardError extends OutputStream {
  @Override
  public void write(int b) {
    System.err.write(b);
  }

  @Override
  public void write(byte[] bytes, int offset, int length) {
    System.err.write(bytes, offset, length);
  }

  @Override
  public void flush() {
    System.err.flush();
  }
}
