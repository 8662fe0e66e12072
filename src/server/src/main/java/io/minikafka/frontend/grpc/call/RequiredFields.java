package io.minikafka.frontend.grpc.call;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.minikafka.result.Refusal;
import io.minikafka.result.Refusal.FieldError;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;

/**
 * Checks the fields that identify the target of a request, so that an empty one is reported as a
 * missing field instead of as "not found". The broker does all other validation. Any thread.
 *
 * <p>The comment of such a field in proto/ ends with "Required." A field option would need an
 * import in each file, which breaks users who pass only one file to protoc or grpcurl.
 */
public final class RequiredFields {
  private static final Map<Descriptor, List<String>> BY_REQUEST = new ConcurrentHashMap<>();

  private RequiredFields() {}

  /** The names of the fields and oneofs whose comment ends with this regex and a period. */
  public static List<String> marked(Descriptor type, String words) {
    String file = type.getFile().getName();
    try (InputStream in = RequiredFields.class.getResourceAsStream("/" + file)) {
      String source = new String(Objects.requireNonNull(in, file).readAllBytes(), UTF_8);
      String body =
          source.substring(source.indexOf("\nmessage " + type.getName() + " ") + 1)
              .split("\nmessage ", 2)[0];
      return Pattern.compile(words + "\\.\\R +\\w.*? (\\w+) [={]")
          .matcher(body)
          .results()
          .map(field -> field.group(1))
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Names what is missing; empty if nothing is. */
  static Optional<Refusal> missing(Message request) {
    Descriptor type = request.getDescriptorForType();
    List<FieldError> missing =
        BY_REQUEST.computeIfAbsent(type, _ -> marked(type, "Required")).stream()
            .map(name -> Objects.requireNonNull(type.findFieldByName(name), name))
            .filter(field -> request.getField(field).equals(field.getDefaultValue()))
            .map(RequiredFields::missing)
            .toList();
    return missing.isEmpty() ? Optional.empty() : Optional.of(Refusal.invalid(missing));
  }

  private static FieldError missing(FieldDescriptor field) {
    return new FieldError(field.getName(), field.getName() + " is missing");
  }
}
