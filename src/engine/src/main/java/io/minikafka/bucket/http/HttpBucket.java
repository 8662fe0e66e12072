package io.minikafka.bucket.http;

import io.minikafka.bucket.BucketClient;
import io.minikafka.bucket.BucketException;
import io.minikafka.bucket.BucketLocation;
import io.minikafka.bucket.RequestCounters;
import io.minikafka.bucket.RequestCounters.Operation;
import io.minikafka.bucket.http.HttpTransport.SettingNames;
import io.minikafka.bucket.http.Requests.Call;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A bucket behind a provider's {@link StorageApi}. By default, an attempt fails after 10 s without
 * progress. A call makes up to four, within 30 s plus 1 s for each 64 KiB; see {@link Limits}.
 */
public final class HttpBucket implements BucketClient {
  private static final int PAGE_KEYS = 1000;

  private final BucketLocation location;
  private final HttpTransport http;
  private final StorageApi<?> api;
  private final Requests<?> requests;

  /** MD5 is half the cost of an upload. A burst of uploads must leave processors for clients. */
  private final Semaphore hashing =
      new Semaphore(Math.max(1, Runtime.getRuntime().availableProcessors() / 2), true);

  private <C extends Credential> HttpBucket(
      BucketLocation location, ClientOptions options, HttpTransport http, StorageApi<C> api) {
    this.location = location;
    this.http = http;
    this.api = api;
    Request firstKey = api.list(location.prefix(), false, null, 1);
    http.proxies().check(firstKey.uri());
    requests =
        new Requests<>(
            api, http, new Call(Operation.LIST, subject(""), () -> firstKey, 0), options);
  }

  /**
   * Sends no request.
   *
   * @param api gets the transport, for the requests that load its credentials
   * @throws IllegalArgumentException with one line that names the bad setting
   */
  public static <C extends Credential> BucketClient open(
      BucketLocation location,
      ClientOptions options,
      Environment settings,
      SettingNames names,
      Function<HttpTransport, StorageApi<C>> api) {
    HttpTransport http = new HttpTransport(settings, names, options);
    try {
      return new HttpBucket(location, options, http, api.apply(http));
    } catch (RuntimeException e) {
      http.close();
      throw e;
    }
  }

  @Override
  public void put(String key, Source source, long position, int length) throws IOException {
    upload(key, new Upload(source, position, length), md5 -> api.put(name(key), md5), false);
  }

  @Override
  public Optional<String> putIf(String key, @Nullable String etag, Source source, int length)
      throws IOException {
    return upload(key, new Upload(source, 0, length), md5 -> api.putIf(name(key), md5, etag), true);
  }

  private Optional<String> upload(
      String key, Upload upload, Function<String, Request> withMd5, boolean conditional)
      throws IOException {
    String md5 = md5(upload);
    Request request = withMd5.apply(md5);
    Upload sent = api.body(name(key), md5, upload);
    return requests.call(
        new Call(Operation.PUT, subject(key), () -> request, sent, sent.length(), conditional),
        (response, body) -> {
          if (response.statusCode() / 100 != 2) {
            return Optional.empty();
          }
          String version =
              api.storedVersion(body.readAll(response)).orElseThrow(api::unexpectedResponse);
          requests().addBytes(Operation.PUT, upload.length());
          return Optional.of(version);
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
    // The size is not known yet, and the client never reuses a buffer that it has delivered.
    List<ByteBuffer> blocks = new ArrayList<>();
    try {
      Download download = download(key, 0, maxBytes, (bytes, _) -> blocks.add(bytes));
      ByteBuffer content = ByteBuffer.allocate(download.received);
      blocks.forEach(content::put);
      return Optional.of(new Tagged(content.array(), download.etag));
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
        new Call(
            Operation.GET, subject(key), () -> api.get(name(key)).with(download.headers()), length),
        download::read);
    return download;
  }

  @Override
  public Page list(String prefix, boolean delimited, @Nullable String token) throws IOException {
    Request request = api.list(name(prefix), delimited, token, PAGE_KEYS);
    return requests.call(
        new Call(Operation.LIST, subject(prefix), () -> request, 0),
        (response, body) -> page(body.readAll(response)));
  }

  @Override
  public void delete(String key) throws IOException {
    try {
      requests.call(
          new Call(Operation.DELETE, subject(key), () -> api.delete(name(key)), 0),
          (response, body) -> body.readAll(response));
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

  @Override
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

  private String subject(String key) {
    return key.isEmpty() ? toString() : location + "/" + key;
  }

  private String name(String key) {
    return location.prefix() + key;
  }

  private Page page(Response response) throws RequestFailure {
    try {
      Page listed = api.page(response);
      List<Item> objects = new ArrayList<>();
      for (Item object : listed.objects()) {
        String key = relative(object.key());
        // Web consoles create a folder as an empty object whose key ends in a slash.
        if (object.size() > 0 || !(key.isEmpty() || key.endsWith("/"))) {
          objects.add(new Item(key, object.size()));
        }
      }
      return new Page(
          objects, listed.directories().stream().map(this::relative).toList(), listed.next());
    } catch (IllegalArgumentException e) {
      throw api.unexpectedResponse();
    }
  }

  private String relative(String key) {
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

    int read(HttpExchange.Head response, HttpExchange body) throws IOException, RequestFailure {
      if (response.statusCode() == 416 && received == 0) {
        body.readAll(response);
        return 0;
      }
      String version = api.version(response.headers()).orElse("");
      if (received > 0 && (response.statusCode() != 206 || !version.equals(etag))) {
        throw RequestFailure.aborted(
            "cannot resume the download; the object may have been replaced");
      }
      etag = version;
      long start = position + received;
      String range = response.headers().firstValue("Content-Range").orElse("bytes 0-");
      if (version.isEmpty() || !range.startsWith("bytes " + start + "-")) {
        throw api.unexpectedResponse();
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
