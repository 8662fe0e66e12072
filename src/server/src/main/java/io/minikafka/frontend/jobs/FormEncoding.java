package io.minikafka.frontend.jobs;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.minikafka.codec.Bytes;
import io.minikafka.record.Header;
import io.minikafka.result.Echo;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.Arrays;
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
    return Arrays.stream(form.split("&", -1))
        .filter(pair -> !pair.isEmpty())
        .map(pair -> pair.split("=", 2))
        .map(pair ->
            new Header(
                decodeText(pair[0]),
                pair.length == 1 ? Optional.empty() : Optional.of(Bytes.of(decode(pair[1])))))
        .toList();
  }

  /** In a path, a plus sign is not a space. */
  static String decodeSegment(String segment) {
    return decodeText(segment.replace("+", "%2B"));
  }

  private static String decodeText(String encoded) {
    try {
      return UTF_8.newDecoder().decode(ByteBuffer.wrap(decode(encoded))).toString();
    } catch (CharacterCodingException e) {
      throw JobError.badRequest("The name '%s' is not UTF-8".formatted(Echo.of(encoded)));
    }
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
