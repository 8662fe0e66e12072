package io.minikafka.registry.rest;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.minikafka.codec.Bytes;
import io.minikafka.registry.RegistryException;
import java.util.Iterator;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A response body, or one part of a long listing.
 *
 * @param rest present if more follows; pass this response to {@link RestApi#next}
 */
public record RestResponse(Bytes bytes, Optional<Supplier<RestResponse>> rest) {
  private static final int PART_CHARS = 32 << 10;

  public static RestResponse error(RegistryException failure) {
    return of(
        object().put("error_code", failure.error().code()).put("message", failure.getMessage()));
  }

  static ObjectNode object() {
    return JsonNodeFactory.instance.objectNode();
  }

  static RestResponse of(JsonNode json) {
    return text(json.toString());
  }

  static RestResponse text(String text) {
    return new RestResponse(Bytes.of(text.getBytes(UTF_8)), Optional.empty());
  }

  /** In one part; a subject has few enough versions for that. */
  static RestResponse numbers(Stream<Integer> numbers) {
    return text(numbers.map(String::valueOf).collect(Collectors.joining(",", "[", "]")));
  }

  static RestResponse names(Stream<String> names) {
    return array(names, JsonNodeFactory.instance::textNode);
  }

  /**
   * @param toJson is called only when an item's part is due; null omits the item
   */
  static <T> RestResponse array(Stream<T> items, Function<T, @Nullable JsonNode> toJson) {
    return part(items.iterator(), toJson, true);
  }

  private static <T> RestResponse part(
      Iterator<T> items, Function<T, @Nullable JsonNode> toJson, boolean first) {
    var out = new StringBuilder(first ? "[" : "");
    String separator = first ? "" : ",";
    while (out.length() < PART_CHARS && items.hasNext()) {
      JsonNode item = toJson.apply(items.next());
      if (item != null) {
        out.append(separator).append(item);
        separator = ",";
      }
    }
    return items.hasNext()
        ? new RestResponse(
            text(out.toString()).bytes, Optional.of(() -> part(items, toJson, false)))
        : text(out + "]");
  }
}
