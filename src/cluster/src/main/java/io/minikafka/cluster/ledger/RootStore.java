package io.minikafka.cluster.ledger;

import java.io.IOException;
import java.util.Optional;

/**
 * Stores a cluster's root record, a few hundred bytes that name its current ledgers.
 *
 * <p>Implementations are thread-safe. During a connection loss, a call should wait a few seconds
 * for the connection before it fails, because the caller retries without a pause.
 */
public interface RootStore {
  /** The version of a record that does not exist yet. */
  long ABSENT = -1;

  /** A record and its version, which is 0 at creation and rises by 1 with every write. */
  @SuppressWarnings("ArrayRecordComponent")
  record Versioned(byte[] value, long version) {}

  /**
   * Reads the record. The result reflects every write that completed on any broker before this
   * call.
   */
  Optional<Versioned> read() throws IOException;

  /**
   * Durably replaces the record if it has the expected version, or creates it if that is {@link
   * #ABSENT}.
   *
   * @return false if the version differs. An implementation that retries may return false after its
   *     own first attempt succeeded; the caller reads the record to find out.
   * @throws IOException if the outcome is unknown; the write may even take effect later
   */
  boolean compareAndSet(long expectedVersion, byte[] value) throws IOException;
}
