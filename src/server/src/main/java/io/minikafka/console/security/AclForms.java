package io.minikafka.console.security;

import static io.minikafka.cli.security.AclText.word;
import static io.minikafka.console.security.AclViews.ACLS;
import static io.minikafka.console.security.AclViews.CLUSTER;

import io.minikafka.Counted;
import io.minikafka.admin.v1.Acl;
import io.minikafka.admin.v1.AclServiceCreateRequest;
import io.minikafka.cli.security.AclRole;
import io.minikafka.console.http.Request;
import io.minikafka.console.ui.Dialog;
import io.minikafka.console.ui.Field;
import io.minikafka.console.ui.Response;
import io.minikafka.console.ui.Tone;
import io.minikafka.security.acl.ResourceType;
import io.minikafka.text.Pasted;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Creates ACLs: for one operation, or all that a producer or consumer needs. */
public final class AclForms {
  private static final int REVIEW_ROWS = 20;
  private static final List<String> OPERATIONS =
      List.of(
          "READ",
          "WRITE",
          "CREATE",
          "DELETE",
          "ALTER",
          "DESCRIBE",
          "DESCRIBE_CONFIGS",
          "ALTER_CONFIGS",
          "IDEMPOTENT_WRITE",
          "ALL");

  private AclForms() {}

  private static Field user() {
    return Field.text("principal", "User")
        .mandatory()
        .explained(
            "A name, a certificate subject, Group:NAME for the members of a group, or * for every user.");
  }

  private static Field host() {
    return Field.text("host", "Client IP address").filledWith("*");
  }

  public static Dialog askCreate(Request request) {
    Field operation = Field.select("operation", "Operation");
    OPERATIONS.forEach(name -> operation.option(name, word(name)));
    String[] named = {"TOPIC", "GROUP", "TRANSACTIONAL_ID"};
    Field type = Field.select("type", "Resource type");
    List.of(named).forEach(name -> type.option(name, word(name)));
    return new Dialog("Create an ACL", ACLS)
        .add(user())
        .add(
            Field.select("permission", "Permission")
                .option("allow", "allow")
                .option("deny", "deny"))
        .add(operation)
        .add(type.option(CLUSTER, word(CLUSTER)))
        .add(
            Field.text("name", "Resource name")
                .onlyIf("type", named)
                .explained("A name, or * for all. Separate several topics with commas."))
        .add(Field.checkbox("prefixed", "Match every name with this prefix").onlyIf("type", named))
        .add(host())
        .submit("Create ACL");
  }

  public static Response create(Request request) {
    return create(
        request, acls(request, request.field("operation"), word(request.field("type")), "name"));
  }

  public static Dialog askAllow(Request request) {
    return new Dialog("Allow a producer or consumer", ACLS)
        .add(user())
        .add(
            Field.select("role", "Role")
                .option("consumer", "Consumer: read topics in a group")
                .option("producer", "Producer: write and create topics")
                .option("both", "Both"))
        .add(
            Field.text("topics", "Topics")
                .mandatory()
                .explained("Names separated by commas, or * for all."))
        .add(
            Field.text("group", "Group")
                .onlyIf("role", "consumer", "both")
                .explained("The consumer's group.id, or * for all."))
        .add(
            Field.text("transactional-id", "Transactional id (optional)")
                .onlyIf("role", "producer", "both"))
        .add(Field.checkbox("prefixed", "Treat these names as prefixes"))
        .add(host())
        .submit("Create ACLs");
  }

  public static Response allow(Request request) {
    List<AclRole> roles =
        switch (request.field("role")) {
          case "consumer" -> List.of(AclRole.CONSUMER);
          case "producer" -> List.of(AclRole.PRODUCER);
          case "both" -> List.of(AclRole.values());
          default -> throw Request.invalid("Choose a role.");
        };
    List<Acl> acls = new ArrayList<>();
    for (AclRole role : roles) {
      acls.addAll(acls(request, role, "topic", "topics"));
      acls.addAll(acls(request, role, "group", "group"));
      if (!request.field("transactional-id").isBlank()) {
        acls.addAll(acls(request, role, "transactional-id", "transactional-id"));
      }
    }
    return create(request, acls);
  }

  private static List<Acl> acls(Request request, AclRole role, String type, String field) {
    return role.operations(type).stream()
        .flatMap(operation -> acls(request, operation, type, field).stream())
        .toList();
  }

  /** One ACL for each name in a field. */
  private static List<Acl> acls(Request request, String operation, String type, String field) {
    // The form hides the checkbox for the cluster, but still posts it.
    boolean prefixed = !request.field("prefixed").isEmpty() && !type.equals("cluster");
    return names(type, request.field(field)).stream()
        .map(name ->
            Acl.newBuilder()
                .setPrincipal(UserNames.principal(request.field("principal")))
                .setDeny(request.field("permission").equals("deny"))
                .setOperation(operation)
                .setResourceType(type)
                .setResourceName(name)
                .setPrefixed(prefixed && !name.equals("*"))
                .setHost(Pasted.trim(request.field("host")))
                .build())
        .toList();
  }

  /** Only topics can be listed, because other names may contain commas. */
  private static List<String> names(String type, String typed) {
    if (type.equals("cluster")) {
      return List.of(ResourceType.CLUSTER_NAME);
    }
    List<String> names =
        (type.equals("topic") ? Stream.of(typed.split(",", -1)) : Stream.of(typed))
            .map(Pasted::trim)
            .filter(name -> !name.isEmpty())
            .toList();
    if (names.isEmpty()) {
      throw Request.invalid("Enter the %s, or * for all.".formatted(type.replace('-', ' ')));
    }
    return names;
  }

  /** Refuses an ACL that never matches, and asks before it creates one that looks mistyped. */
  private static Response create(Request request, List<Acl> acls) {
    var create = AclServiceCreateRequest.newBuilder().addAllAcls(acls);
    List<Acl> added =
        AclViews.acls(request).create(create.setValidateOnly(true).build()).getAclsList();
    for (Acl acl : added) {
      if (acl.getNeverMatches()) {
        throw Request.invalid("The ACL would never match: " + acl.getWarning());
      }
    }
    List<Acl> suspect = added.stream().filter(acl -> !acl.getWarning().isEmpty()).toList();
    if (!suspect.isEmpty() && !request.isConfirmed()) {
      var dialog = new Dialog("Create " + Counted.grouped(added.size(), "ACL") + "?", ACLS);
      AclViews.warnings(suspect).forEach(dialog::add);
      return dialog
          .add(AclViews.table(suspect).first(REVIEW_ROWS))
          .review(request.form())
          .submit("Create anyway");
    }
    var response = AclViews.acls(request).create(create.setValidateOnly(false).build());
    int created = response.getAclsCount();
    String principal = acls.getFirst().getPrincipal();
    return new Response.Redirect(
            ACLS,
            created == 0
                ? "Nothing was created: the same ACLs exist."
                : "Created %s for %s.".formatted(Counted.grouped(created, "ACL"), principal),
            created == 0 ? Tone.NEUTRAL : Tone.GOOD)
        .warnings(response.getWarningsList());
  }
}
