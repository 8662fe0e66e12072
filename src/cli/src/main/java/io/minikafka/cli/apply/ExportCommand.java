package io.minikafka.cli.apply;

import io.minikafka.cli.command.AdminCommand;
import io.minikafka.cli.output.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import picocli.CommandLine.Command;

/** Reads everything before it prints, so that a failure leaves no partial file to prune by. */
@Command(
    name = "export",
    description =
        "Print topics, schemas, group configs, users, ACLs and quotas as a file for apply.",
    footer = {
      "",
      "The file has no passwords, records or offsets.",
      "",
      "Examples:",
      "  minikafka export > resources.yaml"
    })
public final class ExportCommand extends AdminCommand {
  @Override
  public Integer call() throws IOException {
    Map<String, List<Map<String, Object>>> sections = new LinkedHashMap<>();
    Set<String> warnings = new TreeSet<>();
    try (var _ = admin.keepConnections()) {
      for (var section : Section.all(admin, Path.of("")).entrySet()) {
        sections.put(section.getKey(), section.getValue().export(warnings::add));
      }
    }
    // With an empty section, --prune would delete the subjects that serializers register later.
    sections.remove("schemas", List.of());
    if (output.isJson()) {
      jsonObject(sections).print();
    } else {
      YamlOutput.lines(sections).forEach(out()::println);
    }
    warnings.forEach(warning -> err().println("warning: " + warning));
    return 0;
  }

  private static JsonObject jsonObject(Map<?, ?> map) {
    var object = new JsonObject();
    map.forEach((key, value) -> object.put(key.toString(), json(value)));
    return object;
  }

  private static Object json(Object value) {
    return switch (value) {
      case Map<?, ?> map -> jsonObject(map);
      case List<?> list -> list.stream().map(ExportCommand::json).toList();
      default -> value;
    };
  }
}
