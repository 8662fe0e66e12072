package io.minikafka.console.view;

import io.minikafka.console.ui.Cell;
import io.minikafka.console.ui.Url;

/** The addresses that views link to across sections. */
public final class Urls {
  private Urls() {}

  /**
   * @param view a path below the topic, such as {@code /records}; empty for its partitions
   */
  public static Url topic(String name, String view) {
    return Url.of("topics/" + name + view);
  }

  public static Url group(String name, String view) {
    return Url.of("groups/" + view).with("group", name);
  }

  static Url transaction(String id, String view) {
    return Url.of("transactions/" + view).with("id", id);
  }

  static Cell topicLink(String name) {
    return Cell.text(name).linkedTo(topic(name, ""));
  }

  static Cell groupLink(String name) {
    return Cell.text(name).linkedTo(group(name, "lag")).when(!name.isEmpty());
  }
}
