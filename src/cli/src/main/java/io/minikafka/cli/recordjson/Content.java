package io.minikafka.cli.recordjson;

import io.minikafka.codec.Bytes;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;

/** A key, value or header that is not null. */
public sealed interface Content {
  /** Reads it to its end. */
  Bytes toBytes() throws IOException;

  record InMemory(Bytes bytes) implements Content {
    @Override
    public Bytes toBytes() {
      return bytes;
    }
  }

  /** Can be read once, and only before the next field is requested. */
  record Streamed(boolean utf8, int size, InputStream in) implements Content {
    @Override
    public Bytes toBytes() throws IOException {
      byte[] bytes = new byte[size];
      if (in.readNBytes(bytes, 0, size) < size) {
        throw new EOFException("the record is incomplete");
      }
      return Bytes.of(bytes);
    }
  }
}
