package io.minikafka.console.ui;

import java.util.ArrayList;
import java.util.List;

/** Labelled values, as a row of tiles or as a list. */
public record Facts(String template, String title, List<Fact> facts) implements Block {
  /** One value. Only a tile shows the note. */
  public record Fact(String label, Cell value, String note) {}

  /** A page can have one row of tiles. */
  public static Facts tiles() {
    return new Facts("tiles", "", new ArrayList<>());
  }

  public static Facts list(String title) {
    return new Facts("facts", title, new ArrayList<>());
  }

  public Facts add(String label, Cell value) {
    return add(label, value, "");
  }

  public Facts add(String label, Cell value, String note) {
    facts.add(new Fact(label, value, note));
    return this;
  }
}
