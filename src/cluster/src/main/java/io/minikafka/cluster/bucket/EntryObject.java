package io.minikafka.cluster.bucket;

import io.minikafka.cluster.ledger.EntryCopies;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * An object with consecutive entries of a ledger, of which at least the header has been downloaded.
 * The header is an {@link Envelope} with {@code u64 first, u64 confirmed}, and {@code u32 length,
 * u32 checksum} for each entry. The entries follow. An object without entries is a seal. Immutable.
 *
 * <p>An object is written once, with {@code If-None-Match: *}. It holds at most 256 entries and 4
 * MiB of them. The checksums are CRC-32C.
 */
final class EntryObject {
  static final int MAX_ENTRIES = 256;
  static final int MAX_DATA_BYTES = 4 << 20;
  static final int SEAL_BYTES = headerBytes(0);
  static final int MAX_HEADER_BYTES = headerBytes(MAX_ENTRIES);
  static final int MAX_BYTES = MAX_HEADER_BYTES + MAX_DATA_BYTES;

  private final ObjectStore store;
  private final String key;
  private final byte[] downloaded;
  private final long first;
  private final long confirmed;
  private final int[] checksums;

  /** Where each entry begins, and where the last one ends. */
  private final int[] positions;

  EntryObject(ObjectStore store, String key, byte[] downloaded) throws IOException {
    this.store = store;
    this.key = key;
    this.downloaded = downloaded;
    ByteBuffer header = Envelope.decode(store, key, downloaded);
    first = header.getLong();
    confirmed = header.getLong();
    checksums = new int[header.remaining() / (2 * Integer.BYTES)];
    positions = new int[checksums.length + 1];
    positions[0] = headerBytes(checksums.length);
    for (int i = 0; i < checksums.length; i++) {
      positions[i + 1] = positions[i] + header.getInt();
      checksums[i] = header.getInt();
    }
  }

  /** Returns the parts of an object: the header, followed by the entries themselves. */
  static List<byte[]> encode(String key, long first, long confirmed, List<byte[]> entries) {
    List<byte[]> parts = new ArrayList<>(entries);
    parts.addFirst(
        Envelope.encode(
            key,
            headerBytes(entries.size()) - Envelope.OVERHEAD_BYTES,
            out -> {
              out.putLong(first).putLong(confirmed);
              entries.forEach(entry -> out.putInt(entry.length).putInt(checksum(entry)));
            }));
    return parts;
  }

  static int headerBytes(int entries) {
    return Envelope.OVERHEAD_BYTES + 2 * Long.BYTES + entries * 2 * Integer.BYTES;
  }

  boolean isSeal() {
    return checksums.length == 0;
  }

  /** The first entry of the next object. */
  long end() {
    return first + checksums.length;
  }

  /** All entries below this one were stored before this object was sent. */
  long confirmed() {
    return confirmed;
  }

  int bytes() {
    return positions[checksums.length];
  }

  int downloadedBytes() {
    return downloaded.length;
  }

  /** Downloads the entries unless they came with the header. */
  List<EntryCopies> entries(long fromEntry, long untilEntry) throws IOException {
    int from = (int) (fromEntry - first);
    int until = (int) (untilEntry - first);
    byte[] range = downloaded;
    int start = 0;
    if (positions[until] > downloaded.length) {
      start = positions[from];
      range =
          store.read(key, start, positions[until] - start).orElseThrow(() -> store.missing(key));
    }
    List<EntryCopies> entries = new ArrayList<>();
    for (int i = from; i < until; i++) {
      int end = positions[i + 1] - start;
      // If the object ends before the entry does, return no bytes. A part of an entry could be
      // mistaken for a complete, shorter entry.
      byte[] entry =
          end > range.length ? new byte[0] : Arrays.copyOfRange(range, positions[i] - start, end);
      entries.add(
          entry.length > 0 && checksum(entry) == checksums[i]
              ? new EntryCopies(entry, 1, List.of(), List.of())
              : new EntryCopies(entry, 0, List.of(store.name(key)), List.of()));
    }
    return entries;
  }

  private static int checksum(byte[] entry) {
    CRC32C crc = new CRC32C();
    crc.update(entry);
    return (int) crc.getValue();
  }
}
