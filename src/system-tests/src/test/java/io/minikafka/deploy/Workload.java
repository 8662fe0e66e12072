package io.minikafka.deploy;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** A rendered container, as a kubelet would start it beside the live resources. */
record Workload(JsonNode container, Map<String, JsonNode> live) {
  static Workload of(JsonNode resource, Map<String, JsonNode> live) {
    return new Workload(resource.findPath("containers").get(0), live);
  }

  Map<String, String> environment() {
    Map<String, String> variables = new TreeMap<>();
    data(container.at("/envFrom/0/configMapRef"))
        .forEachEntry((name, value) -> variables.put(name, value.asText()));
    for (JsonNode variable : container.path("env")) {
      JsonNode reference = variable.at("/valueFrom/configMapKeyRef");
      JsonNode value =
          variable.has("value")
              ? variable.get("value")
              : data(reference).path(reference.path("key").asText());
      if (!value.isMissingNode()) {
        String text = value.asText();
        for (var earlier : variables.entrySet()) {
          text = text.replace("$(" + earlier.getKey() + ")", earlier.getValue());
        }
        variables.put(variable.get("name").asText(), text);
      }
    }
    return variables;
  }

  /**
   * Runs the command with {@code /apply} and {@code /tmp} in scratch, and a script as minikafka.
   */
  Tools.Result run(Path scratch, String minikafka) throws Exception {
    Path root = scratch.toAbsolutePath();
    Path stub = Files.writeString(root.resolve("minikafka"), "#!/bin/sh\n" + minikafka);
    assertTrue(stub.toFile().setExecutable(true));
    List<String> command = new ArrayList<>(List.of("env", "PATH=" + root + ":/usr/bin:/bin"));
    environment().forEach((name, value) -> command.add(name + "=" + value));
    container
        .path("command")
        .forEach(word -> command.add(word.asText().replaceAll("/(apply|tmp)/", root + "/")));
    container.path("args").forEach(word -> command.add(word.asText()));
    return Tools.capture(scratch, command);
  }

  private JsonNode data(JsonNode reference) {
    String name = "ConfigMap/" + reference.path("name").asText();
    return live.getOrDefault(name, MissingNode.getInstance()).path("data");
  }
}
