package io.minikafka.cli.security;

import io.minikafka.admin.v1.Acl;
import io.minikafka.cli.output.JsonObject;
import io.minikafka.cli.output.Table;
import java.util.List;
import java.util.Locale;

/** ACLs as the command line reads and prints them. */
final class AclText {
  private AclText() {}

  static String principal(String user) {
    return user.startsWith("User:") ? user : "User:" + user;
  }

  static JsonObject json(Acl acl) {
    return new JsonObject()
        .put("principal", acl.getPrincipal())
        .put("permission", permission(acl))
        .put("operation", word(acl.getOperation()))
        .put("resourceType", word(acl.getResourceType()))
        .put("resourceName", acl.getResourceName())
        .put("pattern", pattern(acl))
        .put("host", acl.getHost());
  }

  static Table table(List<Acl> acls) {
    Table table =
        new Table("PRINCIPAL", "PERMISSION", "OPERATION", "RESOURCE", "NAME", "PATTERN", "HOST");
    for (Acl acl : acls) {
      table.row(
          acl.getPrincipal(),
          permission(acl),
          word(acl.getOperation()),
          word(acl.getResourceType()),
          acl.getResourceName(),
          pattern(acl),
          acl.getHost());
    }
    return table;
  }

  private static String permission(Acl acl) {
    return acl.getDeny() ? "deny" : "allow";
  }

  private static String pattern(Acl acl) {
    return acl.getPrefixed() ? "prefixed" : "literal";
  }

  private static String word(String constant) {
    return constant.toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
