package io.minikafka.console.ui;

import java.util.List;
import java.util.Map;

/** A hidden field of a form. */
public record Hidden(String name, String value) implements Block {
  public static List<Hidden> all(Map<String, String> values) {
    return values.entrySet().stream().map(one -> new Hidden(one.getKey(), one.getValue())).toList();
  }

  @Override
  public String template() {
    return "hidden";
  }
}
