package io.minikafka.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import java.io.IOException;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Renders the Helm chart. Resources are keyed by {@code Kind/name}.
 *
 * @param baseValues YAML that a call's own values override
 */
record Chart(Path directory, Path scratch, String baseValues) {
  static final Path DIRECTORY = Path.of("deploy/k8s/chart");

  private static final YAMLMapper YAML = new YAMLMapper();
  private static final String OPEN = "auth: {enabled: false}";

  /** The chart as {@code helm template} and Argo CD see it: every lookup is empty. */
  static Chart offline(Path scratch) {
    return new Chart(DIRECTORY, scratch, OPEN);
  }

  /** A copy of the chart whose lookups find the given resources. */
  static Chart seeing(Map<String, ?> live, Path scratch) throws IOException {
    Path copy = Files.createTempDirectory(scratch, "").resolve("chart");
    try (var files = Files.walk(DIRECTORY, FileVisitOption.FOLLOW_LINKS)) {
      for (Path file : files.toList()) {
        Files.copy(file, copy.resolve(DIRECTORY.relativize(file)));
      }
    }
    Map<String, Object> responses = new TreeMap<>(live);
    responses.put("PersistentVolumeClaim/", Map.of("kind", "PersistentVolumeClaimList"));
    new ObjectMapper().writeValue(copy.resolve("live.json").toFile(), responses);
    Files.writeString(
        copy.resolve("templates/_lookup.tpl"),
        """
        {{- define "minikafka.lookup" -}}
        {{ (first .).Files.Get "live.json" | fromJson | dig (slice . 2 | join "/") dict | toJson }}
        {{- end }}
        """);
    return new Chart(copy, scratch, OPEN);
  }

  /** Leaves it to each call to state {@code auth.enabled}. */
  Chart withoutBaseValues() {
    return new Chart(directory, scratch, "");
  }

  /** Takes the values in the form of {@code --set}, and checks every field of the result. */
  Map<String, JsonNode> render(String values, String... flags) throws Exception {
    Tools.Result result = template(values, flags);
    assertEquals(0, result.exitCode(), result.err());
    Map<String, JsonNode> resources = parse(result.out());
    resources
        .values()
        .forEach(resource -> assertEquals(List.of(), Manifests.problems(resource.toString())));
    return resources;
  }

  void assertRefuses(String values, String message, String... flags) throws Exception {
    Tools.Result result = template(values, flags);
    assertEquals(1, result.exitCode(), values);
    assertTrue(result.err().contains(message), result.err());
  }

  /** Of two hooks with one name, the first is kept. */
  static Map<String, JsonNode> parse(String yaml) throws IOException {
    Map<String, JsonNode> resources = new TreeMap<>();
    try (var documents = YAML.readerFor(JsonNode.class).<JsonNode>readValues(yaml)) {
      for (JsonNode document : documents.readAll()) {
        if (document.has("kind")) {
          resources.putIfAbsent(
              document.path("kind").asText() + "/" + document.at("/metadata/name").asText(),
              document);
        }
      }
    }
    return resources;
  }

  private Tools.Result template(String values, String... flags) throws Exception {
    Path base = Files.writeString(scratch.resolve("base-values.yaml"), baseValues);
    List<String> command =
        new ArrayList<>(
            List.of(
                "helm",
                "template",
                directory.toString(),
                "--namespace=events",
                "--name-template=minikafka",
                "--values=" + base.toAbsolutePath(),
                "--set=" + values));
    command.addAll(List.of(flags));
    return Tools.capture(scratch, command);
  }
}
