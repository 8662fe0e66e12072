package io.minikafka.frontend.jobs;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.minikafka.codec.Bytes;
import io.minikafka.record.Header;
import io.minikafka.result.Echo;
import io.minikafka.text.Units;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The query parameters of a request. A parameter without a value is empty. */
final class Parameters {
  private final List<Header> pairs;

  /** Refuses unknown names, because a misspelled {@code at} would deliver a job at once. */
  Parameters(String query, List<String> known) {
    pairs = FormEncoding.decodePairs(query);
    for (Header pair : pairs) {
      if (!known.contains(pair.key())) {
        throw JobError.badRequest(
            "Unknown parameter '%s'; this route takes %s"
                .formatted(
                    Echo.of(pair.key()), known.isEmpty() ? "none" : String.join(", ", known)));
      }
    }
  }

  /** Refuses a repeated parameter. */
  Optional<Bytes> bytes(String name) {
    List<Bytes> values = values(name);
    if (values.size() > 1) {
      throw JobError.badRequest("The parameter '%s' is repeated".formatted(name));
    }
    return values.isEmpty() ? Optional.empty() : Optional.of(values.getFirst());
  }

  /** Refuses a repeated parameter. */
  Optional<String> text(String name) {
    return bytes(name).map(Parameters::utf8);
  }

  /** Refuses a repeated parameter, and a duration that has no unit or exceeds {@code max}. */
  Optional<Duration> duration(String name, String max) {
    Duration limit = Units.duration(max).orElseThrow();
    return text(name)
        .map(text ->
            Units.duration(text.equals("0") ? "0s" : text)
                .filter(duration -> duration.compareTo(limit) <= 0)
                .orElseThrow(() ->
                    JobError.badRequest(
                        "'%s' must be a duration with a unit, from 0s to %s, not '%s'"
                            .formatted(name, max, Echo.of(text)))));
  }

  List<String> texts(String name) {
    return values(name).stream().map(Parameters::utf8).toList();
  }

  private List<Bytes> values(String name) {
    List<Bytes> values = new ArrayList<>();
    for (Header pair : pairs) {
      if (pair.key().equals(name)) {
        values.add(pair.value().orElse(Bytes.EMPTY));
      }
    }
    return values;
  }

  private static String utf8(Bytes bytes) {
    return new String(bytes.toArray(), UTF_8);
  }
}
