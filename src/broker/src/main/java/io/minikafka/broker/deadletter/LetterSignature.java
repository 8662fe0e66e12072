package io.minikafka.broker.deadletter;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.minikafka.broker.records.scan.RawRecord;
import io.minikafka.security.LetterKeys;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Tells the broker's letters from records that clients wrote to a dead-letter topic. It covers the
 * key, the value and all other headers, but not the timestamp, which the topic may replace.
 */
final class LetterSignature {
  private static final ByteBuffer HEADER = UTF_8.encode(Origin.PREFIX + "signature");

  private static final int BYTES = 16;

  private LetterSignature() {}

  static RawRecord sign(String key, RawRecord letter) {
    return Origin.withHeader(letter, HEADER, compute(key, letter));
  }

  static boolean isValid(String key, RawRecord letter) {
    return MessageDigest.isEqual(
        compute(key, letter).getBytes(UTF_8), Origin.header(letter, HEADER).getBytes(UTF_8));
  }

  private static String compute(String key, RawRecord letter) {
    return HexFormat.of().formatHex(LetterKeys.hmac(key, mac -> addFields(mac, letter)), 0, BYTES);
  }

  private static void addFields(Consumer<ByteBuffer> mac, RawRecord letter) {
    add(mac, letter.key());
    add(mac, letter.value());
    letter
        .headers()
        .forEach((name, value) -> {
          if (!name.equals(HEADER)) {
            add(mac, name);
            add(mac, value);
          }
        });
  }

  private static void add(Consumer<ByteBuffer> mac, @Nullable ByteBuffer field) {
    mac.accept(
        ByteBuffer.allocate(Integer.BYTES).putInt(0, field == null ? -1 : field.remaining()));
    if (field != null) {
      mac.accept(field.duplicate());
    }
  }
}
