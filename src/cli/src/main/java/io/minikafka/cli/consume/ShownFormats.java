package io.minikafka.cli.consume;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.minikafka.codec.Bytes;
import io.minikafka.text.DisplayFormat;
import io.minikafka.text.JsonEscapes;
import java.util.HexFormat;
import java.util.Optional;

/** How keys and values are printed. */
record ShownFormats(DisplayFormat key, DisplayFormat value) {
  private static final int MISMATCH_HEX_BYTES = 32;

  /** What a template prints for a field. One that does not fit its format says so. */
  static byte[] text(DisplayFormat format, Bytes field) {
    byte[] bytes = field.toArray();
    return switch (format) {
      case TEXT -> bytes;
      case AUTO, JSON -> JsonEscapes.unescape(bytes);
      case HEX -> HexFormat.of().formatHex(bytes).getBytes(UTF_8);
      case INT32, INT64, UUID ->
          format
              .decode(field.buffer())
              .map(json -> json.replace("\"", ""))
              .orElseGet(() -> mismatch(format, bytes))
              .getBytes(UTF_8);
    };
  }

  private static String mismatch(DisplayFormat format, byte[] bytes) {
    int shown = Math.min(bytes.length, MISMATCH_HEX_BYTES);
    return "0x%s%s (%s)"
        .formatted(
            HexFormat.of().formatHex(bytes, 0, shown),
            shown < bytes.length ? "…" : "",
            format.mismatch(bytes.length));
  }

  /** The number or UUID as JSON, if the format is such a one and the field fits it. */
  static Optional<Bytes> decoded(DisplayFormat format, Optional<Bytes> field) {
    return field
        .flatMap(bytes -> format.decode(bytes.buffer()))
        .map(json -> Bytes.of(json.getBytes(UTF_8)));
  }
}
