package io.minikafka.cli.security;

import io.minikafka.admin.v1.Acl;
import io.minikafka.cli.output.JsonObject;
import io.minikafka.cli.output.Table;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/** ACLs as the command line reads and prints them. */
public final class AclText {
  private AclText() {}

  /** A name without a prefix is a user's. */
  public static String principal(String name) {
    return name.startsWith("User:") || name.startsWith("Group:") ? name : "User:" + name;
  }

  static JsonObject json(Acl acl) {
    return new JsonObject()
        .put("principal", acl.getPrincipal())
        .put("permission", permission(acl))
        .put("operation", word(acl.getOperation()))
        .put("resourceType", word(acl.getResourceType()))
        .put("resourceName", acl.getResourceName())
        .put("pattern", pattern(acl))
        .put("host", acl.getHost())
        .putNonEmpty("warning", acl.getWarning())
        .putIf(acl.getNeverMatches(), "neverMatches", true);
  }

  /** Such as "allow read on topic orders". */
  public static String rule(Acl acl) {
    return "%s %s on %s %s%s%s"
        .formatted(
            permission(acl),
            word(acl.getOperation()),
            word(acl.getResourceType()),
            acl.getPrefixed() ? "prefix " : "",
            acl.getResourceName(),
            acl.getHost().equals("*") ? "" : " from " + acl.getHost());
  }

  /** Empty for an ACL without a warning. */
  public static String status(Acl acl) {
    if (acl.getWarning().isEmpty()) {
      return "";
    }
    return acl.getNeverMatches() ? "never matches" : "may be a mistake";
  }

  static List<String> warnings(List<Acl> acls) {
    return acls.stream()
        .map(Acl::getWarning)
        .filter(text -> !text.isEmpty())
        .distinct()
        .map(text -> "warning: " + text)
        .toList();
  }

  static Table table(List<Acl> acls) {
    String[] headings = {
      "PRINCIPAL", "PERMISSION", "OPERATION", "RESOURCE", "NAME", "PATTERN", "HOST", "WARNING"
    };
    int columns = headings.length - (warnings(acls).isEmpty() ? 1 : 0);
    Table table = new Table(Arrays.copyOf(headings, columns));
    for (Acl acl : acls) {
      Object[] cells = {
        acl.getPrincipal(),
        permission(acl),
        word(acl.getOperation()),
        word(acl.getResourceType()),
        acl.getResourceName(),
        pattern(acl),
        acl.getHost(),
        status(acl)
      };
      table.row(Arrays.copyOf(cells, columns));
    }
    return table;
  }

  private static String permission(Acl acl) {
    return acl.getDeny() ? "deny" : "allow";
  }

  private static String pattern(Acl acl) {
    return acl.getPrefixed() ? "prefixed" : "literal";
  }

  /** An operation or a resource type as the command line spells it. */
  public static String word(String constant) {
    return constant.toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
