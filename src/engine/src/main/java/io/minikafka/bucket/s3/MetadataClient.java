package io.minikafka.bucket.s3;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.minikafka.bucket.http.HttpTransport;
import io.minikafka.bucket.http.Request;
import io.minikafka.bucket.http.RequestFailure;
import io.minikafka.bucket.http.Response;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.HashMap;
import java.util.Map;

/** Requests to the service that gives an instance or a container the keys of its role. */
record MetadataClient(HttpTransport http, InstantSource clock) {
  /** Returns the response's body. The token goes in the named header, unless it is empty. */
  String send(Request request, String header, String token) throws RequestFailure {
    if (!token.matches("[ -~]*")) {
      throw RequestFailure.refused("the token contains a line break or a character outside ASCII");
    }
    Response response =
        http.sendToMetadataService(
            token.isEmpty() ? request : request.with(Map.of(header, token)), "");
    int status = response.status();
    String body = response.text().strip();
    if (status == 200) {
      return body;
    }
    String message = token.isEmpty() ? body : body.replace(token, "***");
    String problem = Response.describe(status, "", body.startsWith("<") ? "" : message);
    if (status == 429) {
      throw RequestFailure.throttled(problem);
    }
    throw status >= 500 ? RequestFailure.unavailable(problem) : RequestFailure.refused(problem);
  }

  Keys parseKeys(String json, String origin) throws RequestFailure {
    Map<String, String> fields = fields(json);
    String id = fields.getOrDefault("AccessKeyId", "");
    String secret = fields.getOrDefault("SecretAccessKey", "");
    String token = fields.getOrDefault("Token", "");
    if (id.isEmpty() || secret.isEmpty() || token.isEmpty()) {
      throw RequestFailure.malformed(
          "the response has no keys: "
              + Response.describe(200, fields.getOrDefault("Code", ""), ""));
    }
    try {
      var expiry = OffsetDateTime.parse(fields.getOrDefault("Expiration", ""));
      // During an outage, EC2 serves keys past their expiry, and S3 still accepts them.
      return Keys.temporary(id, secret, token, origin, Duration.between(clock.instant(), expiry));
    } catch (DateTimeParseException e) {
      throw RequestFailure.malformed("the response has no valid Expiration");
    }
  }

  private static Map<String, String> fields(String json) {
    Map<String, String> fields = new HashMap<>();
    try (JsonParser parser = new JsonFactory().createParser(json)) {
      while (parser.nextToken() != null) {
        if (parser.hasToken(JsonToken.VALUE_STRING)) {
          fields.put(parser.currentName(), parser.getText());
        }
      }
      return fields;
    } catch (IOException quotesTheKeys) {
      return new HashMap<>();
    }
  }
}
