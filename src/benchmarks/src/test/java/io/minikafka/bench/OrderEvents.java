package io.minikafka.bench;

import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** A seeded sequence of JSON events with keys. Values vary in size, and average about 170 bytes. */
@NullMarked
final class OrderEvents {
  /** A quarter of the events contain this text. */
  static final String PAID = "\"status\":\"paid\"";

  static final String AVRO =
      """
      {"type": "record", "name": "Order", "fields": [
        {"name": "id", "type": "long"}, {"name": "at", "type": "long"},
        {"name": "status", "type": "string"}, {"name": "city", "type": "string"},
        {"name": "total", "type": "double"},
        {"name": "skus", "type": {"type": "array", "items": "string"}},
        {"name": "trace", "type": "string"},
        {"name": "note", "type": ["null", "string"], "default": null}]}
      """;

  static final String PROTOBUF =
      """
      syntax = "proto3";
      message Order {
        int64 id = 1; int64 at = 2; string status = 3; string city = 4; double total = 5;
        repeated string skus = 6; string trace = 7; optional string note = 8;
      }
      """;

  private static final List<String> STATUSES = List.of("created", "paid", "packed", "shipped");
  private static final List<String> CITIES =
      List.of(
          "Berlin,Lyon,Leeds,Austin,Toronto,Osaka,Nairobi,Lima,Perth,Zürich,São Paulo,東京"
              .split(",", -1));

  /** These are JSON strings, with their escapes. */
  private static final List<String> NOTES =
      List.of(
          "leave it with a neighbor",
          "ring twice\\nthird floor, left",
          "write \\\"happy birthday\\\" on the card 🎂",
          "livraison apr\\u00e8s 18 h",
          "invoice C:\\\\orders\\\\2027\\tcopy",
          "Пожалуйста, позвоните заранее",
          "the gate code has changed, so please call the front desk before noon and ask for the"
              + " loading dock behind the east building");

  record Event(long id, String key, String value) {
    boolean isPaid() {
      return value.contains(PAID);
    }
  }

  private final Random random;
  private long id = 40_000_000;
  private long atMs = 1_800_000_000_000L;

  OrderEvents(long seed) {
    this.random = new Random(seed);
  }

  Event next() {
    id++;
    atMs += random.nextInt(40);
    var value = new StringBuilder(256);
    value.append("{\"id\":").append(id).append(",\"at\":").append(atMs);
    value.append(",\"status\":\"").append(pick(STATUSES));
    value.append("\",\"city\":\"").append(pick(CITIES));
    value.append("\",\"total\":").append(random.nextInt(100, 50_000) / 100.0);
    value.append(",\"skus\":").append(skus());
    value.append(",\"trace\":\"").append(Long.toHexString(random.nextLong())).append('"');
    if (random.nextInt(3) == 0) {
      value.append(",\"note\":\"").append(pick(NOTES)).append('"');
    }
    return new Event(id, "customer-" + random.nextInt(200_000), value.append('}').toString());
  }

  /** Writes lines of a key, a {@code |} and a value. */
  void writeLines(Path file, int count) throws IOException {
    try (Writer out = Files.newBufferedWriter(file)) {
      for (int i = 0; i < count; i++) {
        Event event = next();
        out.append(event.key).append('|').append(event.value).append('\n');
      }
    }
  }

  private String skus() {
    return random
        .ints(random.nextInt(1, 5), 1_000, 100_000)
        .mapToObj(sku -> "\"SKU-" + sku + "\"")
        .collect(Collectors.joining(",", "[", "]"));
  }

  private String pick(List<String> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
