package io.minikafka.frontend.jobs;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.minikafka.codec.Bytes;
import io.minikafka.record.Header;
import io.minikafka.record.Utf8;
import io.minikafka.result.Echo;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The form encoding of arbitrary bytes, such as {@code a=1&b=%FF&c}. The HTTP server presents each
 * byte of a request as one character, so this class treats all text as ISO 8859-1.
 */
final class FormEncoding {
  private FormEncoding() {}

  /** A pair without {@code =} has no value. Names must be UTF-8. */
  static List<Header> decodePairs(String form) {
    List<Header> pairs = new ArrayList<>();
    for (String pair : form.split("&", -1)) {
      int equals = pair.indexOf('=');
      if (equals >= 0) {
        Bytes value = Bytes.of(decode(pair.substring(equals + 1)));
        pairs.add(new Header(decodeText(pair.substring(0, equals)), Optional.of(value)));
      } else if (!pair.isEmpty()) {
        pairs.add(new Header(decodeText(pair), Optional.empty()));
      }
    }
    return pairs;
  }

  /** In a path, a plus sign is not a space. */
  static String decodeSegment(String segment) {
    return decodeText(segment.replace("+", "%2B"));
  }

  private static String decodeText(String encoded) {
    byte[] bytes = decode(encoded);
    if (!Utf8.isWellFormed(ByteBuffer.wrap(bytes), 0, bytes.length)) {
      throw JobError.badRequest("The name '%s' is not UTF-8".formatted(Echo.of(encoded)));
    }
    return new String(bytes, UTF_8);
  }

  private static byte[] decode(String encoded) {
    try {
      return URLDecoder.decode(encoded, ISO_8859_1).getBytes(ISO_8859_1);
    } catch (IllegalArgumentException e) {
      throw JobError.badRequest(
          "'%s' is not percent-encoded; write a percent sign as %%25".formatted(Echo.of(encoded)));
    }
  }

  /** Encodes a space as {@code %20}, which decoders of forms and of URLs both understand. */
  static String encode(ByteBuffer bytes) {
    String text = ISO_8859_1.decode(bytes.duplicate()).toString();
    return URLEncoder.encode(text, ISO_8859_1).replace("+", "%20");
  }
}
