package io.minikafka.bucket.s3;

import static java.nio.charset.StandardCharsets.UTF_8;
import static software.amazon.awssdk.utils.http.SdkHttpUtils.urlEncode;
import static software.amazon.awssdk.utils.http.SdkHttpUtils.urlEncodeIgnoreSlashes;

import io.minikafka.bucket.BucketException;
import io.minikafka.bucket.ConditionalBucket;
import io.minikafka.bucket.RequestCounters;
import io.minikafka.bucket.RequestCounters.Operation;
import io.minikafka.bucket.s3.S3Requests.Request;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URLDecoder;
import java.net.http.HttpResponse.ResponseInfo;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/**
 * A bucket on an S3-compatible server. An attempt fails after 10 s without progress. A call makes
 * up to four, within 30 s plus 1 s for each 64 KiB; see {@link Limits}.
 */
public final class S3Bucket implements ConditionalBucket {
  public static final Duration IDLE_TIMEOUT = Duration.ofSeconds(10);

  private final S3Location location;
  private final HttpTransport http;
  private final S3Errors errors;
  private final S3Requests requests;
  private final Map<String, String> encryption;

  /** MD5 is half the cost of an upload. A burst of uploads must leave processors for clients. */
  private final Semaphore hashing =
      new Semaphore(Math.max(1, Runtime.getRuntime().availableProcessors() / 2), true);

  /**
   * Checks the settings and reads the files that they name, but sends no request.
   *
   * @param url {@code s3://NAME/PREFIX}
   * @param environment the process's variables
   * @throws IllegalArgumentException with one line that names the bad setting
   */
  public static ConditionalBucket open(String url, Map<String, String> environment) {
    return new S3Bucket(url, environment, Clock.systemUTC(), IDLE_TIMEOUT);
  }

  /** A further client of one process, which adds its requests to the counters of the first. */
  public static S3Bucket open(
      String url, Map<String, String> environment, Duration idleTimeout, RequestCounters counters) {
    return new S3Bucket(url, environment, Clock.systemUTC(), idleTimeout, counters);
  }

  S3Bucket(String url, Map<String, String> environment, Clock clock, Duration idleTimeout) {
    this(url, environment, clock, idleTimeout, new RequestCounters());
  }

  private S3Bucket(
      String url,
      Map<String, String> environment,
      Clock clock,
      Duration idleTimeout,
      RequestCounters counters) {
    location = S3Location.parse(url);
    AwsSettings settings = new AwsSettings(environment);
    S3Endpoint endpoint = S3Endpoint.of(location.bucket(), settings);
    errors = new S3Errors(location.bucket(), endpoint, clock);
    encryption = Encryption.headers(settings);
    http = new HttpTransport(settings, idleTimeout);
    try {
      http.proxies().check(endpoint.base());
      Credentials credentials = new Credentials(settings, endpoint.region(), http, clock);
      String firstKey = "?list-type=2&max-keys=1&prefix=" + urlEncode(location.prefix());
      var probe = new Request(Operation.LIST, name(""), firstKey, Map::of, null, 0);
      requests = new S3Requests(errors, credentials, http, clock, probe, counters);
    } catch (RuntimeException e) {
      http.close();
      throw e;
    }
  }

  @Override
  public void put(String key, Source source, long position, int length) throws IOException {
    upload(key, new Upload(source, position, length), Map.of());
  }

  @Override
  public Optional<String> putIf(String key, @Nullable String etag, Source source, int length)
      throws IOException {
    return upload(
        key,
        new Upload(source, 0, length),
        etag == null ? Map.of(Request.IF_NONE_MATCH, "*") : Map.of(Request.IF_MATCH, etag));
  }

  private Optional<String> upload(String key, Upload upload, Map<String, String> condition)
      throws IOException {
    Map<String, String> headers = new HashMap<>(encryption);
    headers.putAll(condition);
    headers.put("Content-MD5", md5(upload));
    headers.put("Content-Type", "application/octet-stream");
    return requests.call(
        new Request(Operation.PUT, name(key), path(key), () -> headers, upload, upload.length()),
        (response, body) -> {
          if (response.statusCode() / 100 != 2) {
            return Optional.empty();
          }
          // The caller deletes its local copy next, so a 200 from any web server is not enough.
          Optional<String> etag = response.headers().firstValue("ETag");
          if (body.readAll().length > 0 || etag.isEmpty()) {
            throw errors.notS3();
          }
          requests().addBytes(Operation.PUT, upload.length());
          return etag;
        });
  }

  private String md5(Upload upload) throws IOException {
    hashing.acquireUninterruptibly();
    try {
      return upload.md5();
    } finally {
      hashing.release();
    }
  }

  @Override
  public int get(String key, long position, int length, Sink sink) throws IOException {
    return download(key, position, length, sink).received;
  }

  @Override
  public Optional<Tagged> read(String key, int maxBytes) throws IOException {
    ByteArrayOutputStream content = new ByteArrayOutputStream();
    try {
      String etag = download(key, 0, maxBytes, Sink.into(content)).etag;
      return Optional.of(new Tagged(content.toByteArray(), etag));
    } catch (BucketException e) {
      if (e.isMissing()) {
        return Optional.empty();
      }
      throw e;
    }
  }

  private Download download(String key, long position, int length, Sink sink) throws IOException {
    if (length <= 0) {
      throw new IllegalArgumentException("length must be positive: " + length);
    }
    Download download = new Download(position, length, sink);
    requests.call(
        new Request(Operation.GET, name(key), path(key), download::headers, null, length),
        download::read);
    return download;
  }

  @Override
  public Page list(String prefix, boolean delimited, @Nullable String token) throws IOException {
    String query =
        "?list-type=2&encoding-type=url&max-keys=1000&prefix="
            + urlEncode(location.prefix() + prefix)
            + (delimited ? "&delimiter=%2F" : "")
            + (token == null ? "" : "&continuation-token=" + urlEncode(token));
    return requests.call(
        new Request(Operation.LIST, name(prefix), query, Map::of, null, 0),
        (_, body) -> page(Xml.parse(body.readAll())));
  }

  @Override
  public void delete(String key) throws IOException {
    try {
      requests.call(
          new Request(Operation.DELETE, name(key), path(key), Map::of, null, 0),
          (_, body) -> body.readAll());
    } catch (BucketException e) {
      // AWS reports success for a missing object, but not every server does.
      if (!e.isMissing()) {
        throw e;
      }
    }
  }

  @Override
  public RequestCounters requests() {
    return requests.counters();
  }

  /**
   * The server's clock to within a second, or this machine's until a response has shown that. Never
   * blocks.
   */
  public long serverTimeMs() {
    return requests.serverTimeMs();
  }

  @Override
  public void close() {
    http.close();
  }

  @Override
  public String toString() {
    return location.toString();
  }

  private String name(String key) {
    return key.isEmpty() ? toString() : location + "/" + key;
  }

  private String path(String key) {
    return "/" + urlEncodeIgnoreSlashes(location.prefix() + key);
  }

  /** An incomplete listing must fail: it could make a prefix that is in use look empty. */
  private Page page(Xml listing) throws RequestFailure {
    String truncated = listing.text("ListBucketResult/IsTruncated");
    String next = listing.text("ListBucketResult/NextContinuationToken");
    List<String> keys = listing.all("ListBucketResult/Contents/Key");
    List<String> sizes = listing.all("ListBucketResult/Contents/Size");
    if (!(truncated.equals("false") || (truncated.equals("true") && !next.isEmpty()))
        || keys.size() != sizes.size()) {
      throw errors.notS3();
    }
    boolean encoded = listing.text("ListBucketResult/EncodingType").equals("url");
    try {
      List<Item> objects = new ArrayList<>();
      for (int i = 0; i < keys.size(); i++) {
        Item item = new Item(relative(keys.get(i), encoded), Long.parseLong(sizes.get(i)));
        // Web consoles create a folder as an empty object whose key ends in a slash.
        if (item.size() > 0 || !(item.key().isEmpty() || item.key().endsWith("/"))) {
          objects.add(item);
        }
      }
      List<String> directories =
          listing.all("ListBucketResult/CommonPrefixes/Prefix").stream()
              .map(directory -> relative(directory, encoded))
              .toList();
      return new Page(objects, directories, truncated.equals("true") ? next : null);
    } catch (IllegalArgumentException e) {
      throw errors.notS3();
    }
  }

  private String relative(String listed, boolean encoded) {
    String key = encoded ? URLDecoder.decode(listed, UTF_8) : listed;
    if (!key.startsWith(location.prefix())) {
      throw new IllegalArgumentException("a key outside the prefix");
    }
    return key.substring(location.prefix().length());
  }

  /** A ranged GET. A retry continues after the bytes that the sink already has. */
  private final class Download {
    private final long position;
    private final int length;
    private final Sink sink;
    private int received;
    private String etag = "";

    Download(long position, int length, Sink sink) {
      this.position = position;
      this.length = length;
      this.sink = sink;
    }

    Map<String, String> headers() {
      return Map.of("Range", "bytes=" + (position + received) + "-" + (position + length - 1));
    }

    int read(ResponseInfo response, HttpExchange body) throws IOException, RequestFailure {
      if (response.statusCode() == 416 && received == 0) {
        body.readAll();
        return 0;
      }
      String version = response.headers().firstValue("ETag").orElse("");
      if (received > 0 && (response.statusCode() != 206 || !version.equals(etag))) {
        throw RequestFailure.aborted(
            "cannot resume the download; the object may have been replaced");
      }
      etag = version;
      long start = position + received;
      String range = response.headers().firstValue("Content-Range").orElse("bytes 0-");
      if (version.isEmpty() || !range.startsWith("bytes " + start + "-")) {
        throw errors.notS3();
      }
      body.read(
          length - received,
          (bytes, _) -> {
            int count = bytes.remaining();
            sink.write(bytes, received);
            received += count;
            requests().addBytes(Operation.GET, count);
          });
      return received;
    }
  }
}
