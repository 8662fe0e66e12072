package io.minikafka.disk;

import java.io.IOException;
import java.nio.ByteBuffer;

/** Temporary storage for requests that arrive slowly. One thread, which may block. */
@FunctionalInterface
public interface Spool {
  /** Returns an empty entry. It uses no resources until its first append. */
  Entry newEntry();

  /** The bytes of one request. They are appended, and then read once in the same order. */
  interface Entry {
    /**
     * Appends the remaining bytes.
     *
     * @throws IOException if there is no space or the disk fails; the entry keeps its earlier bytes
     */
    void append(ByteBuffer bytes) throws IOException;

    /**
     * Fills the buffer with the next bytes.
     *
     * @throws IOException also at the last byte, if the entry's bytes are not those appended
     */
    void read(ByteBuffer into) throws IOException;

    /** Frees the entry's space. */
    void close();
  }
}
