package io.minikafka.frontend.jobs;

import static java.util.stream.Collectors.toSet;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.minikafka.frontend.http.JobPaths;
import io.minikafka.group.DeliveryStop;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/** The OpenAPI file describes the routes that the broker serves. */
class OpenApiTest {
  private static JsonNode api;

  @BeforeAll
  static void read() throws IOException {
    String yaml = Files.readString(Path.of("docs/reference/jobs-openapi.yaml"));
    api =
        new ObjectMapper()
            .valueToTree(new Load(LoadSettings.builder().build()).loadFromString(yaml));
  }

  @Test
  void hasEveryRouteAndNoOther() {
    assertEquals(
        Arrays.stream(JobRoute.values()).map(JobRoute::template).collect(toSet()),
        names(api.get("paths")));
  }

  @ParameterizedTest
  @EnumSource
  void hasTheMethodAndParametersOfTheRoute(JobRoute route) {
    JsonNode path = api.get("paths").get(route.template());
    List<String> variables =
        Pattern.compile("\\{(\\w+)}")
            .matcher(route.template())
            .results()
            .map(variable -> variable.group(1))
            .toList();

    assertTrue(JobPaths.contains(route.template()));
    assertEquals(1, path.size());
    assertEquals(route.label(), operation(route).get("operationId").asText());
    assertEquals(variables, parameters(route, "path"));
    assertEquals(route.parameters(), parameters(route, "query"));
  }

  @ParameterizedTest
  @EnumSource
  void hasTheErrorsThatEveryRouteCanReturn(JobRoute route) {
    Set<String> statuses = names(operation(route).get("responses"));
    assertTrue(
        statuses.containsAll(Set.of("400", "401", "403", "405", "414", "429", "431", "503")),
        statuses::toString);
  }

  @Test
  void hasEveryHeaderOfAJob() throws IllegalAccessException {
    Set<Object> headers = new HashSet<>();
    for (var field : JobHeaders.class.getDeclaredFields()) {
      if (field.getType() == String.class) {
        headers.add(field.get(null));
      }
    }
    JsonNode next = api.get("paths").get(JobRoute.NEXT.template());
    assertEquals(headers, names(next.at("/post/responses/200/headers")));
  }

  @Test
  void hasEveryReasonWhyDeliveryStops() {
    assertEquals(
        Arrays.stream(DeliveryStop.values())
            .map(one -> one.name().toLowerCase(Locale.ROOT))
            .toList(),
        api.at("/components/schemas/Counts/properties/stopped/properties/code/enum")
            .valueStream()
            .map(JsonNode::asText)
            .toList());
  }

  @Test
  void everyReferenceResolves() {
    api.findParents("$ref").forEach(node -> assertFalse(resolve(node).isMissingNode(), "" + node));
  }

  private static JsonNode operation(JobRoute route) {
    String method = route.method().name().toLowerCase(Locale.ROOT);
    return api.get("paths").get(route.template()).get(method);
  }

  private static List<String> parameters(JobRoute route, String in) {
    return operation(route)
        .get("parameters")
        .valueStream()
        .map(OpenApiTest::resolve)
        .filter(parameter -> parameter.get("in").asText().equals(in))
        .map(parameter -> parameter.get("name").asText())
        .toList();
  }

  private static JsonNode resolve(JsonNode node) {
    return node.has("$ref") ? api.at(node.get("$ref").asText().substring(1)) : node;
  }

  private static Set<String> names(JsonNode object) {
    return object.properties().stream().map(Map.Entry::getKey).collect(toSet());
  }
}
