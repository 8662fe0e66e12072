package io.minikafka.cli.apply;

import io.minikafka.cli.command.AdminOption;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** One kind of resource, and the file's items of that kind. */
interface Section {
  /** Empty sections by their keys in the file, in the order in which they are applied. */
  static Map<String, Section> all(AdminOption admin, Path directory) {
    Map<String, Section> all = new LinkedHashMap<>();
    // A schema exists before a topic requires it.
    all.put("schemas", new SchemaSection(admin, directory));
    // A dead-letter topic exists before a group uses it, and limits before their user can log in.
    var groups = new GroupSection(admin);
    all.put("topics", new TopicSection(admin, groups));
    all.put("groups", groups);
    all.put("quotas", new QuotaSection(admin));
    all.put("acls", new AclSection(admin));
    all.put("users", new UserSection(admin, directory));
    return all;
  }

  /** Adds an item of the file, without calling the broker. */
  void parse(YamlValue item) throws LineException;

  /** Compares the items with the broker, which validates each difference. Changes nothing. */
  void plan(Plan plan) throws IOException;

  /** Adds the steps that depend on those of later sections. Changes nothing. */
  default void finishPlan(Plan plan) {}

  /** The broker's resources as items of a file. */
  List<Map<String, Object>> export(Consumer<String> warnings) throws IOException;
}
