package io.minikafka.frontend.jobs;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.minikafka.broker.jobid.IdHeaders;
import io.minikafka.broker.records.scan.RawRecord;
import io.minikafka.record.Header;
import io.minikafka.result.Echo;
import io.vertx.core.MultiMap;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.StringJoiner;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Translates between a record's key and headers and the {@code Minikafka-*} headers of HTTP. No
 * record header becomes an HTTP header, so a producer cannot set a cookie or a content type in a
 * worker's response. Any thread.
 */
final class JobHeaders {
  static final String RECEIPT = "Minikafka-Receipt";
  static final String ATTEMPT = "Minikafka-Attempt";
  static final String PARTITION = "Minikafka-Partition";
  static final String OFFSET = "Minikafka-Offset";
  static final String TIMESTAMP = "Minikafka-Timestamp";
  static final String LOCK_MS = "Minikafka-Lock-Ms";
  static final String KEY = "Minikafka-Key";
  static final String HEADERS = "Minikafka-Headers";
  static final String NULL = "Minikafka-Null";
  static final String TRUNCATED = "Minikafka-Truncated";

  /** For the encoded key and headers together. Node refuses a response with 17 KB of headers. */
  static final int MAX_BYTES = 8 << 10;

  /**
   * What a worker needs to read a webhook and to verify it. Other headers are dropped, because
   * gateways add their logins and the client's address.
   */
  private static final Pattern KEPT =
      Pattern.compile(
          "^(content-type|content-encoding|traceparent)$"
              + "|^(ce|svix|paddle|(x-)?shopify|x-(github|gitlab|slack|twilio))-"
              + "|signature|hmac|timestamp|event|webhook");

  /**
   * The exceptions to {@link #KEPT}: names that suggest a credential, the signatures of gateways
   * (oauth2-proxy's begins with gap), and the broker's own. Not every key is a credential:
   * x-event-key is an event's type.
   */
  private static final Pattern NOT_KEPT =
      Pattern.compile(
          "token|secret|passw|credential|cookie|jwt|auth(oriz|entic|\\b)"
              + "|(api|access|auth|hmac|private|signing|subscription|webhook)[-_]?key(?![-_]?id)"
              + "|proxy|^gap-|^minikafka-");

  private static final Pattern LOGIN = Pattern.compile("(?i)(basic|bearer) \\S+");

  /** An HTTP token without the asterisk, which would look like a wildcard. */
  private static final Pattern NAME = Pattern.compile("[\\w!#$%&'+.^`|~-]+");

  /** Credentials. A standby's signature of the client's identity is one too. */
  private static final List<String> NEVER_KEPT =
      List.of("authorization", "proxy-authorization", "cookie", "minikafka-origin");

  private JobHeaders() {}

  /**
   * Returns the headers of the record that a request sends.
   *
   * @param alsoKept the names of further HTTP headers to store
   */
  static List<Header> ofRequest(MultiMap http, List<String> alsoKept) {
    for (String name : alsoKept) {
      if (!NAME.matcher(name).matches()) {
        throw JobError.badRequest(
            "'header' takes one header's name, not '%s'; repeat the parameter for each header"
                .formatted(Echo.of(name)));
      }
      if (NEVER_KEPT.contains(name.toLowerCase(Locale.ROOT))) {
        throw JobError.badRequest(
            "The header '%s' is a credential, which is never stored".formatted(name));
      }
    }
    List<Header> headers = new ArrayList<>();
    http.getAll(HEADERS).forEach(form -> headers.addAll(FormEncoding.decodePairs(form)));
    for (Map.Entry<String, String> header : http) {
      String name = header.getKey().toLowerCase(Locale.ROOT);
      if (isKept(name, header.getValue()) || alsoKept.stream().anyMatch(name::equalsIgnoreCase)) {
        headers.add(Header.of(name, header.getValue().getBytes(ISO_8859_1)));
      }
    }
    headers.removeIf(IdHeaders::isReserved);
    return headers;
  }

  private static boolean isKept(String name, String value) {
    return KEPT.matcher(name).find()
        && !NOT_KEPT.matcher(name).find()
        && !LOGIN.matcher(value).matches();
  }

  /** Measures the key and headers as in a response, so that a worker gets all that was sent. */
  static void checkSize(RawRecord record) {
    ByteBuffer value = record.value();
    long bytes = record.entryBytes() - (value == null ? 0 : value.remaining());
    // Percent-encoding at most triples a field.
    if (bytes > MAX_BYTES / 3 && ofRecord(record).contains(TRUNCATED)) {
      throw new JobError(
          413, "The key and headers exceed %d bytes when percent-encoded".formatted(MAX_BYTES));
    }
  }

  /** Returns the response headers that describe a record: all but those of its delivery. */
  static MultiMap ofRecord(RawRecord record) {
    MultiMap http = MultiMap.caseInsensitiveMultiMap();
    var encoder = new Encoder();
    ByteBuffer key = record.key();
    String encodedKey = key == null ? null : encoder.fit(key, null, 0);
    if (encodedKey != null) {
      http.add(KEY, encodedKey);
    }
    record.headers().forEach(encoder);
    if (encoder.pairs.length() > 0) {
      http.add(HEADERS, encoder.pairs.toString());
    }
    if (record.value() == null) {
      http.add(NULL, "true");
    }
    if (encoder.truncated) {
      http.add(TRUNCATED, "true");
    }
    return http.add(TIMESTAMP, Long.toString(record.timestamp()));
  }

  /** Encodes what fits into {@link #MAX_BYTES}, and omits the rest. */
  private static final class Encoder implements RawRecord.HeaderVisitor {
    final StringJoiner pairs = new StringJoiner("&");
    boolean truncated;
    private int freeBytes = MAX_BYTES;
    private int separatorBytes;

    @Override
    public void visit(ByteBuffer name, @Nullable ByteBuffer value) {
      String pair = fit(name, value, separatorBytes);
      if (pair != null) {
        pairs.add(pair);
        separatorBytes = 1;
      }
    }

    @Nullable String fit(ByteBuffer name, @Nullable ByteBuffer value, int extraBytes) {
      // A field can be larger than the free heap, so check its size before encoding it.
      if (extraBytes + name.remaining() + (value == null ? 0 : value.remaining()) <= freeBytes) {
        String text =
            FormEncoding.encode(name) + (value == null ? "" : "=" + FormEncoding.encode(value));
        if (extraBytes + text.length() <= freeBytes) {
          freeBytes -= extraBytes + text.length();
          return text;
        }
      }
      truncated = true;
      return null;
    }
  }
}
