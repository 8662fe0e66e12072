package io.minikafka.frontend.kafka;

import java.nio.ByteBuffer;

/**
 * Finds the {@code acks} of a Produce request in its first bytes. kafka-clients can parse only a
 * complete request.
 */
final class ProduceAcks {
  /** After the API key, the version and the correlation id. */
  private static final int CLIENT_ID = 2 + 2 + 4;

  private static final int FLEXIBLE_SINCE = 9;

  private ProduceAcks() {}

  /**
   * Also returns true if the bytes end too early, or the header has tagged fields.
   *
   * @param request big-endian, starting at the buffer's position, which stays unchanged
   */
  static boolean mayBeZero(ByteBuffer request) {
    int at = request.position() + CLIENT_ID;
    if (at + 2 > request.limit()) {
      return true;
    }
    at += 2 + Math.max(0, request.getShort(at));
    if (at + 2 + 2 > request.limit()) {
      return true;
    }
    boolean flexible = request.getShort(request.position() + 2) >= FLEXIBLE_SINCE;
    if (flexible && request.get(at) != 0) {
      return true;
    }
    // The acks follow the transactional id. A transaction needs acks=all.
    int idBytes = flexible ? Byte.toUnsignedInt(request.get(at + 1)) - 1 : request.getShort(at);
    return idBytes <= 0 && request.getShort(at + 2) == 0;
  }
}
