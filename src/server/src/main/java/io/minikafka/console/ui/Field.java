package io.minikafka.console.ui;

import java.util.ArrayList;
import java.util.List;

/** An input of a form. */
public final class Field implements Block {
  private final String type;
  private final String name;
  private final String label;
  private final List<Option> options = new ArrayList<>();
  private String value = "";
  private String hint = "";
  private String placeholder = "";
  private String condition = "";
  private boolean required;

  /** A choice of a {@link #select}. */
  public record Option(String value, String label, boolean selected) {}

  private Field(String type, String name, String label) {
    this.type = type;
    this.name = name;
    this.label = label;
  }

  public static Field text(String name, String label) {
    return new Field("text", name, label);
  }

  /**
   * Has a picker. The browser completes a date and time to RFC 3339, in its own zone unless the
   * text names one. Read the value with {@code TimeConverter}, which also accepts a duration.
   */
  public static Field time(String name, String label) {
    return new Field("time", name, label).suggesting("2026-01-31 12:00 or 15m ago");
  }

  /** Its value is never sent back to the browser. */
  public static Field password(String name, String label) {
    return new Field("password", name, label);
  }

  public static Field lines(String name, String label) {
    return new Field("textarea", name, label);
  }

  /** Its value is empty unless it is checked. */
  public static Field checkbox(String name, String label) {
    return new Field("checkbox", name, label);
  }

  public static Field select(String name, String label) {
    return new Field("select", name, label);
  }

  public Field option(String optionValue, String optionLabel) {
    options.add(new Option(optionValue, optionLabel, false));
    return this;
  }

  public Field filledWith(Object initial) {
    value = type.equals("password") ? "" : initial.toString();
    return this;
  }

  public Field explained(String text) {
    hint = text;
    return this;
  }

  /** Shows this while the field is empty. */
  public Field suggesting(String text) {
    placeholder = text;
    return this;
  }

  public Field mandatory() {
    required = true;
    return this;
  }

  /** Shows the field only while another field has one of these values. */
  public Field onlyIf(String other, String... values) {
    condition = other + " " + String.join(" ", values);
    return this;
  }

  public String type() {
    return type;
  }

  public String name() {
    return name;
  }

  public String label() {
    return label;
  }

  public String value() {
    return value;
  }

  public String hint() {
    return hint;
  }

  public String placeholder() {
    return placeholder;
  }

  public String condition() {
    return condition;
  }

  public boolean required() {
    return required;
  }

  public List<Option> options() {
    return options.stream().map(o -> new Option(o.value, o.label, o.value.equals(value))).toList();
  }

  @Override
  public String template() {
    return "field";
  }
}
