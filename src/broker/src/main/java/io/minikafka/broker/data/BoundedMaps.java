package io.minikafka.broker.data;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/** Thread-safe collections that forget their oldest entry at a limit. */
final class BoundedMaps {
  private BoundedMaps() {}

  static <K> Set<K> set(int limit) {
    return Collections.newSetFromMap(map(limit));
  }

  static <K, V> Map<K, V> map(int limit) {
    return map(limit, _ -> {});
  }

  static <K, V> Map<K, V> map(int limit, Consumer<K> onEviction) {
    return Collections.synchronizedMap(
        new LinkedHashMap<>() {
          @Override
          protected boolean removeEldestEntry(Map.Entry<K, V> eldest) {
            if (size() <= limit) {
              return false;
            }
            onEviction.accept(eldest.getKey());
            return true;
          }
        });
  }
}
