package io.minikafka.console.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import io.grpc.Channel;
import io.grpc.Deadline;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.minikafka.console.ui.Dialog;
import io.minikafka.console.ui.Url;
import io.minikafka.security.acl.Access;
import io.minikafka.security.acl.Operation;
import io.minikafka.security.acl.ResourceType;
import io.minikafka.text.Units;
import java.net.URLDecoder;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * What a view gets. A view reports every failure as a {@link StatusRuntimeException}.
 *
 * @param name the path segment that matched the {@code *} of the route
 * @param form the posted fields; empty for a GET
 * @param admin reaches the admin services as the visitor; its calls end with the request
 * @param offers decides which links a page shows; the services enforce the same rules
 * @param hasBucket whether the broker has a bucket, without which it has no recovery points
 */
public record Request(
    Url url,
    String name,
    Map<String, String> form,
    Channel admin,
    Offers offers,
    boolean hasBucket) {
  public Access access() {
    return offers.access();
  }

  /** Whether the visitor's ACLs allow this. It does not log a denial. */
  public boolean may(Operation operation, ResourceType type, String resource) {
    return access().allows(operation, type, resource);
  }

  /** A parameter of the URL; empty if it is absent. */
  public String query(String parameter) {
    return url.get(parameter);
  }

  /** A posted field; empty if it is absent. */
  public String field(String field) {
    return form.getOrDefault(field, "");
  }

  /** Whether the visitor has confirmed a {@link Dialog#review}. */
  public boolean isConfirmed() {
    return field(Dialog.STEP).equals(Dialog.CONFIRM);
  }

  /** The call that the confirmed dialog showed; see {@link Dialog#previewed}. */
  public <M> M previewed(Parser<M> parser) {
    try {
      if (!field(Dialog.PREVIEWED).isEmpty()) {
        return parser.parseFrom(Base64.getUrlDecoder().decode(field(Dialog.PREVIEWED)));
      }
    } catch (InvalidProtocolBufferException | IllegalArgumentException _) {
      // Reported below.
    }
    throw invalid("The form lacks its preview. Review the change again.");
  }

  /** For a streaming call that a page waits for. Unary calls have this deadline by default. */
  public static Deadline pageDeadline() {
    return Deadline.after(CallPolicy.DEADLINE_S, TimeUnit.SECONDS);
  }

  /** Parses a whole number from the visitor, also as pages print it. */
  public static long number(String label, String text) {
    try {
      return Long.parseLong(Units.ungroup(text.strip()));
    } catch (NumberFormatException e) {
      throw invalid("%s is '%s', must be a whole number.".formatted(label, text));
    }
  }

  /** Like {@link #number}, for a partition or a count. */
  public static int smallNumber(String label, String text) {
    long number = number(label, text);
    if (number < 0 || number > Integer.MAX_VALUE) {
      throw invalid("%s is %d, which is out of range.".formatted(label, number));
    }
    return (int) number;
  }

  public static StatusRuntimeException invalid(String message) {
    return Status.INVALID_ARGUMENT.withDescription(message).asRuntimeException();
  }

  /** Decodes a query or a form. The last value of a name wins. */
  static Map<String, String> decode(String encoded) {
    Map<String, String> values = new LinkedHashMap<>();
    for (String pair : encoded.split("&", -1)) {
      String[] parts = pair.split("=", 2);
      try {
        if (parts.length == 2) {
          values.put(URLDecoder.decode(parts[0], UTF_8), URLDecoder.decode(parts[1], UTF_8));
        }
      } catch (IllegalArgumentException e) {
        throw invalid("The address or form has a malformed % escape.");
      }
    }
    return values;
  }
}
