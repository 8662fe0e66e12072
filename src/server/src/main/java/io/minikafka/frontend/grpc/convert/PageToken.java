package io.minikafka.frontend.grpc.convert;

import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.OptionalLong;
import java.util.zip.CRC32C;

/**
 * Encodes where the next page of a listing starts: a checksum and the last name of the previous
 * page, in base64. The checksum also covers the listing's identity, so it detects a token from
 * another listing as well as an invented or truncated one. Immutable.
 */
public final class PageToken {
  private static final int CRC_BYTES = 4;

  /** Cannot occur in a name. */
  private static final char SEPARATOR = '\0';

  private final byte[] list;

  private PageToken(byte[] list) {
    this.list = list;
  }

  /**
   * @param call the service and method name
   * @param choice the other parameters that identify the listing, excluding the page size
   */
  public static PageToken of(String call, Object... choice) {
    StringBuilder list = new StringBuilder(call).append(SEPARATOR);
    for (Object part : choice) {
      list.append(part).append(SEPARATOR);
    }
    return new PageToken(list.toString().getBytes(StandardCharsets.UTF_8));
  }

  /**
   * @param name the last name on this page; empty on the last page, which gives an empty token
   */
  public String after(String name) {
    if (name.isEmpty()) {
      return "";
    }
    byte[] text = name.getBytes(StandardCharsets.UTF_8);
    byte[] token = ByteBuffer.allocate(CRC_BYTES + text.length).putInt(crc(text)).put(text).array();
    return Base64.getUrlEncoder().withoutPadding().encodeToString(token);
  }

  /** For a listing whose keys are numbers. */
  public String after(OptionalLong number) {
    return number.isPresent() ? after(Long.toString(number.getAsLong())) : "";
  }

  /** The name to resume after, or empty for the first page. Rejects another listing's token. */
  public Result<String> name(String token) {
    if (token.isEmpty()) {
      return Result.done("");
    }
    byte[] bytes;
    try {
      bytes = Base64.getUrlDecoder().decode(token);
    } catch (IllegalArgumentException e) {
      return refused();
    }
    if (bytes.length <= CRC_BYTES) {
      return refused();
    }
    byte[] text = Arrays.copyOfRange(bytes, CRC_BYTES, bytes.length);
    return ByteBuffer.wrap(bytes).getInt() == crc(text)
        ? Result.done(new String(text, StandardCharsets.UTF_8))
        : refused();
  }

  /** The number to resume from; 0 for the first page. */
  public Result<Long> number(String token) {
    return switch (name(token)) {
      case Result.Refused<String>(Refusal error) -> Result.refused(error);
      case Result.Done<String>(String number) when number.isEmpty() -> Result.done(0L);
      case Result.Done<String>(String number) -> {
        try {
          yield Result.done(Long.valueOf(number));
        } catch (NumberFormatException e) {
          yield refused();
        }
      }
    };
  }

  private static <T> Result<T> refused() {
    return Result.refused(
        Refusal.invalid(
            "page_token",
            "invalid page_token; pass next_page_token unchanged with the same filters, or omit "
                + "it for the first page"));
  }

  private int crc(byte[] text) {
    CRC32C crc = new CRC32C();
    crc.update(list);
    crc.update(text);
    return (int) crc.getValue();
  }
}
