package io.minikafka.topic;

import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What the preview of a change showed of a topic. The change is refused if that no longer holds.
 * Records are not part of it, because they arrive and expire while a person reads the preview.
 *
 * @param id the topic's ID as text; empty accepts any topic of the name
 * @param settings effective values by key
 */
public record TopicPrecondition(String id, Map<String, String> settings) {
  public static final TopicPrecondition NONE = ofId("");

  public TopicPrecondition {
    settings = Map.copyOf(settings);
  }

  public static TopicPrecondition ofId(String id) {
    return new TopicPrecondition(id, Map.of());
  }

  public Optional<Refusal> checkId(TopicEntry topic) {
    return id.isEmpty() || id.equalsIgnoreCase(topic.id().toString())
        ? Optional.empty()
        : Optional.of(
            Refusal.sincePreview(
                "topic '%s' was deleted and created again".formatted(topic.name())));
  }

  /** Returns the topic, unless it has another ID. */
  public Result<Topic> require(Topic topic) {
    return checkId(topic.entry()).map(Result::<Topic>refused).orElse(Result.done(topic));
  }

  Optional<Refusal> checkSettings(List<TopicSettings.EffectiveSetting> current) {
    return current.stream()
        .filter(one -> !settings.getOrDefault(one.key().key(), one.value()).equals(one.value()))
        .findFirst()
        .map(one ->
            Refusal.sincePreview(
                "the config %s was set to '%s'".formatted(one.key().key(), one.value())));
  }
}
