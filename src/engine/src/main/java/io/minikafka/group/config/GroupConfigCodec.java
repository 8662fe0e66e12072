package io.minikafka.group.config;

import static io.minikafka.codec.Codecs.STR;
import static io.minikafka.codec.Codecs.list;
import static io.minikafka.codec.Field.field;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.minikafka.codec.Codec;
import io.minikafka.codec.MalformedException;
import io.minikafka.codec.Messages;
import io.minikafka.record.Header;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The encoding of a group's configs in the offsets log. Release 0.5.0 rejects an unknown name in
 * the value but ignores headers, so newer configs are stored as headers of the record.
 */
public final class GroupConfigCodec {
  private record Entry(String name, String value) {}

  private static final Codec<Entry> ENTRY =
      Messages.of(Entry::new, field("name", STR, Entry::name), field("value", STR, Entry::value));

  public static final Codec<Map<GroupConfigKey, String>> VALUES =
      Messages.of(GroupConfigCodec::toMap, field("configs", list(ENTRY), GroupConfigCodec::toList));

  private static final List<GroupConfigKey> IN_HEADERS =
      List.of(GroupConfigKey.COMMIT_DURABILITY, GroupConfigKey.UNCOPIED_UNTIL_MS);

  private GroupConfigCodec() {}

  public static List<Header> headers(Map<GroupConfigKey, String> values) {
    return IN_HEADERS.stream()
        .filter(values::containsKey)
        .map(key -> Header.of(key.key(), values.getOrDefault(key, "").getBytes(UTF_8)))
        .toList();
  }

  /** Ignores names and values that only a later release knows. */
  public static Map<GroupConfigKey, String> withHeaders(
      Map<GroupConfigKey, String> values, List<Header> headers) {
    Map<GroupConfigKey, String> all = new HashMap<>(values);
    for (Header header : headers) {
      String value = header.value().map(bytes -> new String(bytes.toArray(), UTF_8)).orElse("");
      GroupConfigKey.ofStored(header.key())
          .filter(key -> IN_HEADERS.contains(key) && key.valueError(value).isEmpty())
          .ifPresent(key -> all.put(key, value));
    }
    return all;
  }

  private static Map<GroupConfigKey, String> toMap(List<Entry> entries) {
    Map<GroupConfigKey, String> values = new EnumMap<>(GroupConfigKey.class);
    for (Entry entry : entries) {
      GroupConfigKey key =
          GroupConfigKey.ofStored(entry.name)
              .filter(known -> known.valueError(entry.value).isEmpty())
              .orElseThrow(() -> new MalformedException("invalid group config: " + entry));
      values.put(key, entry.value);
    }
    return values;
  }

  private static List<Entry> toList(Map<GroupConfigKey, String> values) {
    return values.entrySet().stream()
        .filter(entry -> !IN_HEADERS.contains(entry.getKey()))
        .sorted(Map.Entry.comparingByKey())
        .map(entry -> new Entry(entry.getKey().key(), entry.getValue()))
        .toList();
  }
}
