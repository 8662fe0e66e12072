package io.minikafka.cli.apply;

import io.minikafka.cli.command.AdminCommand;
import io.minikafka.cli.output.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Consumer;
import picocli.CommandLine.Command;

/** Reads everything before it prints, so that a failure leaves no partial file to prune by. */
@Command(
    name = "export",
    description = "Print topics, schemas, groups, users, ACLs and quotas as a file for apply.",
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
    Map<String, List<Map<String, Object>>> sections;
    Set<String> warnings = new ConcurrentSkipListSet<>();
    try (var _ = admin.keepConnections()) {
      sections = export(Section.all(admin, Path.of("")), warnings::add);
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

  /** The first section goes alone, so that a wrong password counts as one failed login. */
  static Map<String, List<Map<String, Object>>> export(
      Map<String, Section> sections, Consumer<String> warnings) throws IOException {
    Prefetched.Call<String, List<Map<String, Object>>> export =
        name -> Objects.requireNonNull(sections.get(name)).export(warnings);
    List<String> names = new ArrayList<>(sections.keySet());
    String first = names.removeFirst();
    var items = new LinkedHashMap<>(Map.of(first, export.send(first)));
    var others = Prefetched.of(names, export);
    for (String name : names) {
      items.put(name, others.get(name));
    }
    return items;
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
