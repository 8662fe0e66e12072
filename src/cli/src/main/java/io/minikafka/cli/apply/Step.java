package io.minikafka.cli.apply;

import io.minikafka.cli.command.Pipeline;
import io.minikafka.cli.output.JsonObject;
import io.minikafka.cli.topic.RecordLoss;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * One change to the broker.
 *
 * @param dataLoss why the change can delete records; empty if it cannot
 */
record Step(
    Action action,
    String resource,
    String name,
    List<String> details,
    List<String> dataLoss,
    Call call,
    Optional<Preview> preview) {
  private static final int MAX_IN_FLIGHT = 8;

  enum Action {
    CREATE,
    UPDATE,
    DELETE
  }

  /** The same request validates the change and makes it. */
  interface Call {
    void send(boolean validateOnly) throws IOException;
  }

  /** Counts the records of a topic that the change would delete. */
  interface Preview {
    RecordLoss request() throws IOException;
  }

  Step(Action action, String resource, String name, List<String> details, Call call) {
    this(action, resource, name, details, List.of(), call, Optional.empty());
  }

  boolean isDestructive() {
    return action == Action.DELETE || !dataLoss.isEmpty();
  }

  /** Only topic changes of one kind overlap. */
  boolean mayJoin(List<Step> inFlight) {
    return resource.equals("topic")
        && inFlight.size() < (action == Action.DELETE ? Pipeline.MAX_DELETIONS : MAX_IN_FLIGHT)
        && inFlight.stream().allMatch(one -> one.action == action && one.resource.equals(resource));
  }

  private String verb() {
    return action.name().toLowerCase(Locale.ROOT);
  }

  String title() {
    return "%s %s %s".formatted(verb(), resource, name);
  }

  String text(boolean dryRun) {
    return (dryRun ? "would " + title() : "%sd %s %s".formatted(verb(), resource, name))
        + (details.isEmpty() ? "" : ": " + String.join(", ", details))
        + (dataLoss.isEmpty() ? "" : " (can delete data)");
  }

  JsonObject json(boolean dryRun) {
    return new JsonObject()
        .put("action", verb())
        .put("resourceType", resource)
        .put("resourceName", name)
        .put("changes", details)
        .put("deletesData", !dataLoss.isEmpty())
        .put("dryRun", dryRun);
  }
}
