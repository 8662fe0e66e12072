package io.minikafka.log.recoverypoint.store;

import java.util.UUID;

/** An object that holds extents of files back to back. It grows only until it is uploaded. */
public final class Pack {
  public static final int MAX_BYTES = 4 << 20;

  private final UUID id;
  private int bytes;

  public Pack(UUID id, int bytes) {
    this.id = id;
    this.bytes = bytes;
  }

  public UUID id() {
    return id;
  }

  public int bytes() {
    return bytes;
  }

  /** Returns the position of the added bytes. */
  public int grow(int length) {
    bytes += length;
    return bytes - length;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Pack pack && id.equals(pack.id);
  }

  @Override
  public int hashCode() {
    return id.hashCode();
  }
}
