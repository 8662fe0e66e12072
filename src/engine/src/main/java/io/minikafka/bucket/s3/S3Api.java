package io.minikafka.bucket.s3;

import static java.nio.charset.StandardCharsets.UTF_8;
import static software.amazon.awssdk.utils.http.SdkHttpUtils.urlEncode;
import static software.amazon.awssdk.utils.http.SdkHttpUtils.urlEncodeIgnoreSlashes;

import io.minikafka.bucket.Bucket.Item;
import io.minikafka.bucket.Bucket.Page;
import io.minikafka.bucket.BucketClient;
import io.minikafka.bucket.BucketLocation;
import io.minikafka.bucket.RequestCounters.Operation;
import io.minikafka.bucket.http.ClientOptions;
import io.minikafka.bucket.http.Credentials;
import io.minikafka.bucket.http.HttpBucket;
import io.minikafka.bucket.http.HttpTransport;
import io.minikafka.bucket.http.HttpTransport.SettingNames;
import io.minikafka.bucket.http.Request;
import io.minikafka.bucket.http.RequestFailure;
import io.minikafka.bucket.http.Response;
import io.minikafka.bucket.http.StorageApi;
import io.minikafka.bucket.http.Xml;
import java.net.URI;
import java.net.URLDecoder;
import java.net.http.HttpHeaders;
import java.time.Clock;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.http.SdkHttpMethod;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.http.auth.aws.signer.AwsV4HttpSigner;

/** The requests and responses of an S3-compatible server. */
public final class S3Api implements StorageApi<Keys> {
  private static final SettingNames NAMES =
      new SettingNames("AWS_ENDPOINT_URL and AWS_REGION", "AWS_ENDPOINT_URL", "AWS_CA_BUNDLE");

  private final AwsV4HttpSigner signer = AwsV4HttpSigner.create();
  private final S3Endpoint endpoint;
  private final S3Errors errors;
  private final Map<String, String> encryption;
  private final Credentials<Keys> credentials;
  private final Clock clock;

  private S3Api(String bucket, AwsSettings settings, HttpTransport http, Clock clock) {
    this.clock = clock;
    endpoint = S3Endpoint.of(bucket, settings);
    errors = new S3Errors(bucket, endpoint, clock);
    encryption = Encryption.headers(settings);
    credentials = AwsCredentials.of(settings, endpoint.region(), http, clock);
  }

  public static BucketClient open(BucketLocation location, ClientOptions options) {
    AwsSettings settings = new AwsSettings(options.environment());
    return HttpBucket.open(
        location,
        options,
        settings,
        NAMES,
        http -> new S3Api(location.bucket(), settings, http, options.clock()));
  }

  @Override
  public Credentials<Keys> credentials() {
    return credentials;
  }

  @Override
  public Request put(String name, String md5) {
    return new Request("PUT", uri(name), encryption)
        .with(Map.of("Content-MD5", md5, "Content-Type", "application/octet-stream"));
  }

  @Override
  public Request get(String name) {
    return new Request("GET", uri(name));
  }

  @Override
  public Request list(String prefix, boolean delimited, @Nullable String token, int maxKeys) {
    String query =
        "?list-type=2&encoding-type=url&max-keys="
            + maxKeys
            + "&prefix="
            + urlEncode(prefix)
            + (delimited ? "&delimiter=%2F" : "")
            + (token == null ? "" : "&continuation-token=" + urlEncode(token));
    return new Request("GET", URI.create(endpoint.base() + query));
  }

  @Override
  public Request delete(String name) {
    return new Request("DELETE", uri(name));
  }

  private URI uri(String name) {
    return URI.create(endpoint.base() + "/" + urlEncodeIgnoreSlashes(name));
  }

  /** The signature covers an upload through its Content-MD5, which saves a pass with SHA-256. */
  @Override
  public Request authorize(Request request, int bodyBytes, Keys keys) {
    SdkHttpRequest.Builder unsigned =
        SdkHttpRequest.builder().uri(request.uri()).method(SdkHttpMethod.valueOf(request.method()));
    request.headers().forEach(unsigned::putHeader);
    SdkHttpRequest signed =
        signer
            .sign(signing ->
                signing
                    .identity(keys.identity())
                    .request(unsigned.build())
                    .putProperty(AwsV4HttpSigner.SERVICE_SIGNING_NAME, "s3")
                    .putProperty(AwsV4HttpSigner.REGION_NAME, endpoint.region())
                    .putProperty(AwsV4HttpSigner.SIGNING_CLOCK, clock)
                    .putProperty(AwsV4HttpSigner.DOUBLE_URL_ENCODE, false)
                    .putProperty(AwsV4HttpSigner.NORMALIZE_PATH, false)
                    .putProperty(AwsV4HttpSigner.PAYLOAD_SIGNING_ENABLED, false))
            .request();
    Map<String, String> headers = new HashMap<>();
    signed.forEachHeader((name, values) -> {
      // The client sets it, to the same value.
      if (!name.equalsIgnoreCase("Host")) {
        headers.put(name, String.join(",", values));
      }
    });
    return new Request(request.method(), request.uri(), headers);
  }

  @Override
  public Optional<String> storedVersion(Response response) {
    return version(response.headers()).filter(_ -> response.body().length == 0);
  }

  @Override
  public Optional<String> version(HttpHeaders headers) {
    return headers.firstValue("ETag");
  }

  @Override
  public Page page(Response response) {
    Xml listing = Xml.parse(response.body());
    String truncated = listing.text("ListBucketResult/IsTruncated");
    String next = listing.text("ListBucketResult/NextContinuationToken");
    List<String> keys = listing.all("ListBucketResult/Contents/Key");
    List<String> sizes = listing.all("ListBucketResult/Contents/Size");
    if (!(truncated.equals("false") || (truncated.equals("true") && !next.isEmpty()))
        || keys.size() != sizes.size()) {
      throw new IllegalArgumentException("an incomplete listing");
    }
    boolean encoded = listing.text("ListBucketResult/EncodingType").equals("url");
    UnaryOperator<String> decode = name -> encoded ? URLDecoder.decode(name, UTF_8) : name;
    List<Item> objects = new ArrayList<>();
    for (int i = 0; i < keys.size(); i++) {
      objects.add(new Item(decode.apply(keys.get(i)), Long.parseLong(sizes.get(i))));
    }
    List<String> directories =
        listing.all("ListBucketResult/CommonPrefixes/Prefix").stream().map(decode).toList();
    return new Page(objects, directories, truncated.equals("true") ? next : null);
  }

  /** S3 can send the status 200 before it knows the outcome. */
  @Override
  public boolean hasErrorDocument(Response response) {
    return response.body().length > 0 && Xml.rootName(response.body()).equals("Error");
  }

  @Override
  public String errorCode(Response response) {
    return Xml.parse(response.body()).text("Error/Code");
  }

  @Override
  public boolean isFailedCondition(Response response) {
    return S3Errors.isFailedCondition(response.status(), Xml.parse(response.body()));
  }

  @Override
  public Optional<URI> redirect(Response response) {
    return response.status() == 307
        ? endpoint.redirect(response.header("Location"))
        : Optional.empty();
  }

  @Override
  public RequestFailure failure(
      Operation operation, boolean conditional, Response response, Keys keys) {
    Xml error = Xml.parse(response.body());
    return conditional && S3Errors.concernsCondition(response.status(), error)
        ? S3Errors.ofCondition(response.status(), error)
        : errors.of(operation, response, error, keys);
  }

  @Override
  public RequestFailure unexpectedResponse() {
    return errors.notS3();
  }
}
