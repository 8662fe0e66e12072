package io.minikafka.bucket.gcs;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.minikafka.bucket.Bucket.Item;
import io.minikafka.bucket.Bucket.Page;
import io.minikafka.bucket.BucketClient;
import io.minikafka.bucket.BucketLocation;
import io.minikafka.bucket.RequestCounters.Operation;
import io.minikafka.bucket.http.ClientOptions;
import io.minikafka.bucket.http.Credentials;
import io.minikafka.bucket.http.Environment;
import io.minikafka.bucket.http.HttpBucket;
import io.minikafka.bucket.http.HttpTransport.SettingNames;
import io.minikafka.bucket.http.Request;
import io.minikafka.bucket.http.RequestFailure;
import io.minikafka.bucket.http.Response;
import io.minikafka.bucket.http.StorageApi;
import io.minikafka.bucket.http.Upload;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpHeaders;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The requests and responses of Google Cloud Storage's JSON API. An object's version is its
 * generation, because Google checks an ETag only on reads.
 */
public final class GcsApi implements StorageApi<Token> {
  /** Random, so that no record can contain it. */
  private final String boundary = UUID.randomUUID().toString();

  private final String objects;
  private final String uploads;
  private final GcsErrors errors;
  private final Credentials<Token> credentials;

  private GcsApi(String bucket, GcsEndpoint endpoint, Credentials<Token> credentials) {
    objects = endpoint.base() + "/storage/v1/b/" + bucket + "/o";
    uploads = endpoint.base() + "/upload/storage/v1/b/" + bucket + "/o";
    errors = new GcsErrors(bucket, endpoint);
    this.credentials = credentials;
  }

  public static BucketClient open(BucketLocation location, ClientOptions options) {
    Environment settings = new Environment(options.environment());
    GcsEndpoint endpoint = GcsEndpoint.of(settings);
    return HttpBucket.open(
        location,
        options,
        settings,
        new SettingNames("DNS and " + endpoint.variable(), endpoint.variable(), "SSL_CERT_FILE"),
        http -> {
          Credentials.Source<Token> tokens =
              endpoint.emulator() ? () -> Token.NONE : DefaultCredentials.find(settings, http);
          return new GcsApi(
              location.bucket(), endpoint, new Credentials<>(null, tokens, options.clock()));
        });
  }

  @Override
  public Credentials<Token> credentials() {
    return credentials;
  }

  @Override
  public Request put(String name, String md5) {
    return upload("");
  }

  @Override
  public Request putIf(String name, String md5, @Nullable String version) {
    if (version == null) {
      return upload("&ifGenerationMatch=0");
    }
    // An empty tag, as an empty object has, must neither drop the condition nor turn it into 0.
    return upload("&ifGenerationMatch=" + (isGeneration(version) ? version : Long.MAX_VALUE));
  }

  private Request upload(String condition) {
    return new Request(
        "POST",
        URI.create(uploads + "?uploadType=multipart&fields=generation" + condition),
        Map.of("Content-Type", "multipart/related; boundary=" + boundary));
  }

  /**
   * The server rejects content that does not have the metadata's checksum. Without {@code
   * no-store}, it would serve a public bucket's objects from a cache for an hour.
   */
  @Override
  public Upload body(String name, String md5, Upload content) {
    JsonNode metadata =
        JsonNodeFactory.instance
            .objectNode()
            .put("name", name)
            .put("md5Hash", md5)
            .put("cacheControl", "no-store");
    String part = "--" + boundary + "\r\nContent-Type: application/";
    return content.between(
        part + "json; charset=UTF-8\r\n\r\n" + metadata + "\r\n" + part + "octet-stream\r\n\r\n",
        "\r\n--" + boundary + "--\r\n");
  }

  @Override
  public Request get(String name) {
    return new Request("GET", URI.create(objects + "/" + encode(name) + "?alt=media"));
  }

  @Override
  public Request list(String prefix, boolean delimited, @Nullable String token, int maxKeys) {
    String query =
        "?fields=kind,nextPageToken,prefixes,items(name,size)&maxResults="
            + maxKeys
            + "&prefix="
            + encode(prefix)
            + (delimited ? "&delimiter=%2F" : "")
            + (token == null ? "" : "&pageToken=" + encode(token));
    return new Request("GET", URI.create(objects + query));
  }

  @Override
  public Request delete(String name) {
    return new Request("DELETE", URI.create(objects + "/" + encode(name)));
  }

  @Override
  public Request authorize(Request request, int bodyBytes, Token token) {
    return token.value().isEmpty()
        ? request
        : request.with(Map.of("Authorization", "Bearer " + token.value()));
  }

  @Override
  public Optional<String> storedVersion(Response response) {
    return Optional.of(Json.of(response).path("generation").asText()).filter(GcsApi::isGeneration);
  }

  @Override
  public Optional<String> version(HttpHeaders headers) {
    return headers.firstValue("x-goog-generation").filter(GcsApi::isGeneration);
  }

  /** Google omits empty lists, so only {@code kind} tells an empty page from other JSON. */
  @Override
  public Page page(Response response) {
    JsonNode listing = Json.of(response);
    if (!listing.path("kind").asText().equals("storage#objects")) {
      throw new IllegalArgumentException("not a listing");
    }
    List<Item> items = new ArrayList<>();
    for (JsonNode item : listing.path("items")) {
      // Google's emulator omits a size of 0.
      long size = Long.parseLong(item.path("size").asText("0"));
      items.add(new Item(item.required("name").asText(), size));
    }
    String next = listing.path("nextPageToken").asText("");
    return new Page(
        items,
        listing.path("prefixes").valueStream().map(JsonNode::asText).toList(),
        next.isEmpty() ? null : next);
  }

  @Override
  public String errorCode(Response response) {
    return GcsErrors.reason(response);
  }

  @Override
  public boolean isFailedCondition(Response response) {
    return GcsErrors.isFailedCondition(response);
  }

  @Override
  public RequestFailure failure(
      Operation operation, boolean conditional, Response response, Token token) {
    return errors.of(operation, response, token);
  }

  @Override
  public RequestFailure unexpectedResponse() {
    return RequestFailure.malformed(errors.notGoogle());
  }

  private static boolean isGeneration(String version) {
    return version.matches("[1-9]\\d{0,18}");
  }

  private static String encode(String text) {
    return URLEncoder.encode(text, UTF_8).replace("+", "%20");
  }
}
