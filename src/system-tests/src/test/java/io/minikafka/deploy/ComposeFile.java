package io.minikafka.deploy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.schema.CoreSchema;

/** An example for Docker Compose, whose services a test runs as local processes. */
record ComposeFile(JsonNode root) {
  /**
   * @param localize replaces the file's hosts, ports and paths by the test's
   */
  static ComposeFile read(String name, UnaryOperator<String> localize) throws IOException {
    String yaml = localize.apply(Files.readString(Path.of("deploy/container", name)));
    // This schema has merge keys.
    Object parsed =
        new Load(LoadSettings.builder().setSchema(new CoreSchema()).build()).loadFromString(yaml);
    return new ComposeFile(new ObjectMapper().valueToTree(parsed));
  }

  JsonNode service(String name) {
    return root.required("services").required(name);
  }

  Map<String, String> environment(String service) {
    Map<String, String> variables = new TreeMap<>();
    service(service)
        .path("environment")
        .properties()
        .forEach(variable -> variables.put(variable.getKey(), variable.getValue().asText()));
    return variables;
  }
}
