package io.minikafka.audit;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.minikafka.caller.Caller;
import io.minikafka.result.BrokerError;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** Collects the fields of an event, and keeps its JSON under 18 KiB. One thread. */
public final class EventDraft {
  private static final int MAX_TEXT_BYTES = 1 << 10;
  private static final int MAX_FIELD_BYTES = 3 << 10;

  private final Caller caller;
  private final AuditAction action;
  private final Entries topics = new Entries();
  private final Entries before = new Entries();
  private final Entries after = new Entries();
  private final Entries details = new Entries();
  private String resource;
  private int omitted;
  private Category category;

  /** The entries of one field. Those beyond its size limit are only counted. */
  private final class Entries {
    final Map<String, String> values = new LinkedHashMap<>();
    int bytes;

    EventDraft put(String name, Object value) {
      String key = clip(name);
      String text = clip(value.toString());
      int added = (key + text).chars().map(EventDraft::jsonBytes).sum() + "\"\":\"\",".length();
      if (bytes + added > MAX_FIELD_BYTES) {
        omitted++;
      } else if (values.put(key, text) == null) {
        bytes += added;
      }
      return EventDraft.this;
    }
  }

  EventDraft(Caller caller, AuditAction action, String resource) {
    this.caller = caller;
    this.action = action;
    this.resource = resource;
    this.category = action.category;
  }

  /** For a resource that was not known when the change began. */
  public EventDraft resource(String name) {
    resource = name;
    return this;
  }

  /** Lets a filter for this topic find the event. */
  public EventDraft topic(String name) {
    return name.isEmpty() || topics.values.containsKey(name) ? this : topics.put(name, "");
  }

  public EventDraft before(String name, Object value) {
    return before.put(name, value);
  }

  public EventDraft after(String name, Object value) {
    return after.put(name, value);
  }

  /** Adds the entries that differ, by name. One that is absent was, or is now, not set. */
  public EventDraft difference(Map<String, ?> old, Map<String, ?> next) {
    addDiffering(old, next, before);
    addDiffering(next, old, after);
    return this;
  }

  private static void addDiffering(Map<String, ?> values, Map<String, ?> others, Entries field) {
    new TreeMap<String, Object>(values)
        .forEach((name, value) -> {
          if (!value.equals(others.get(name))) {
            var _ = field.put(name, value);
          }
        });
  }

  public EventDraft detail(String name, Object value) {
    return value.toString().isEmpty() ? this : details.put(name, value);
  }

  /** Files a change that an application repeats all day apart from the others. */
  public EventDraft routineIf(boolean repeated) {
    category = repeated ? Category.ROUTINE : category;
    return this;
  }

  Category category() {
    return category;
  }

  AuditEvent build(Instant time, BrokerError result, long count) {
    Map<String, String> allTopics = new LinkedHashMap<>();
    if (action.isOnTopic() && !resource.isEmpty()) {
      allTopics.put(clip(resource), "");
    }
    allTopics.putAll(topics.values);
    if (omitted > 0) {
      details.values.put("omitted", Integer.toString(omitted));
    }
    return new AuditEvent(
        time,
        clip(caller.principal()),
        clip(caller.host()),
        clip(caller.clientName()),
        action.text(),
        clip(resource),
        result == BrokerError.NONE ? "ok" : text(result),
        count,
        List.copyOf(allTopics.keySet()),
        before.values,
        after.values,
        details.values);
  }

  static String text(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /** Limits the size, and replaces unpaired surrogates, which some JSON parsers reject. */
  static String clip(String text) {
    return new String(truncate(text).getBytes(UTF_8), UTF_8);
  }

  private static String truncate(String text) {
    int bytes = 0;
    for (int i = 0; i < text.length(); i++) {
      bytes += jsonBytes(text.charAt(i));
      if (bytes > MAX_TEXT_BYTES) {
        return text.substring(0, Character.isLowSurrogate(text.charAt(i)) ? i - 1 : i) + "…";
      }
    }
    return text;
  }

  /** An upper limit. */
  private static int jsonBytes(int c) {
    if (c < ' ' || Character.isSurrogate((char) c)) {
      return 6;
    }
    return c > '~' || c == '"' || c == '\\' ? 3 : 1;
  }
}
