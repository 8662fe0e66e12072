package io.minikafka.group.config;

import static io.minikafka.codec.Codecs.STR;
import static io.minikafka.codec.Codecs.list;
import static io.minikafka.codec.Field.field;

import io.minikafka.codec.Codec;
import io.minikafka.codec.MalformedException;
import io.minikafka.codec.Messages;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/** The encoding of a group's configs in the offsets log. */
public final class GroupConfigCodec {
  private record Entry(String name, String value) {}

  private static final Codec<Entry> ENTRY =
      Messages.of(Entry::new, field("name", STR, Entry::name), field("value", STR, Entry::value));

  public static final Codec<Map<GroupConfigKey, String>> VALUES =
      Messages.of(GroupConfigCodec::toMap, field("configs", list(ENTRY), GroupConfigCodec::toList));

  private GroupConfigCodec() {}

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
        .sorted(Map.Entry.comparingByKey())
        .map(entry -> new Entry(entry.getKey().key(), entry.getValue()))
        .toList();
  }
}
