package io.minikafka.kafkabatch;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** The codecs of a Kafka batch. Each library is loaded when its codec is first used. */
public enum Compression {
  NONE,
  GZIP,
  SNAPPY,
  LZ4,
  ZSTD;

  static Compression of(int id) throws InvalidBatchException {
    return switch (id) {
      case 0 -> NONE;
      case 1 -> GZIP;
      case 2 -> SNAPPY;
      case 3 -> LZ4;
      case 4 -> ZSTD;
      default -> throw new InvalidBatchException("Unknown compression type " + id);
    };
  }

  @Nullable Decompressor decompressor(ByteBuffer records) {
    return switch (this) {
      case NONE -> null;
      case GZIP -> new GzipDecompressor(records);
      case SNAPPY -> new SnappyDecompressor(records);
      case LZ4 -> new Lz4Decompressor(records);
      case ZSTD -> new ZstdDecompressor(records);
    };
  }
}
