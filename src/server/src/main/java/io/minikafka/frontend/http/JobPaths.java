package io.minikafka.frontend.http;

import com.fasterxml.jackson.core.io.JsonStringEncoder;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.ext.web.RoutingContext;
import java.util.List;

/** What the filters must know of the routes for jobs: their paths, and the form of their errors. */
public final class JobPaths {
  /** Not all of /v1, because the schema registry has /v1/metadata. */
  public static final List<String> PREFIXES =
      List.of("/v1/topics/", "/v1/groups/", "/v1/receipts/");

  private JobPaths() {}

  public static boolean contains(String path) {
    for (String prefix : PREFIXES) {
      if (path.startsWith(prefix)) {
        return true;
      }
    }
    return false;
  }

  /** Lets clients tell the broker's responses from a gateway's, whose errors can look the same. */
  public static HttpServerResponse mark(HttpServerResponse response) {
    return response.putHeader("Minikafka-Api", "1");
  }

  /** Responds with an error, and discards the body so that the connection stays usable. */
  public static void refuse(RoutingContext routing, int status, String message) {
    refuse(routing, status, message, "");
  }

  /**
   * @param moreFields JSON that follows the message, with a comma before each field
   */
  public static void refuse(RoutingContext routing, int status, String message, String moreFields) {
    HttpServerResponse response = mark(routing.response());
    if ((status == 429 || status == 503) && !response.headers().contains("Retry-After")) {
      response.putHeader("Retry-After", "1");
    }
    response
        .setStatusCode(status)
        .putHeader("Content-Type", "application/json")
        .putHeader("X-Content-Type-Options", "nosniff")
        .putHeader("Cache-Control", "no-store")
        .end("{\"message\":" + quote(message) + moreFields + "}");
    if (!routing.request().isEnded()) {
      routing.request().handler(null).resume();
    }
  }

  /** Returns a JSON string. */
  public static String quote(String text) {
    var json = new StringBuilder("\"");
    JsonStringEncoder.getInstance().quoteAsString(text, json);
    return json.append('"').toString();
  }
}
