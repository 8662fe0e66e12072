package io.minikafka.console.view;

import static io.minikafka.security.Operation.ALTER;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.minikafka.admin.v1.Acl;
import io.minikafka.admin.v1.AclServiceCreateRequest;
import io.minikafka.admin.v1.AclServiceDeleteRequest;
import io.minikafka.admin.v1.AclServiceGrpc;
import io.minikafka.admin.v1.AclServiceListRequest;
import io.minikafka.cli.output.ShellCommand;
import io.minikafka.console.http.Request;
import io.minikafka.console.ui.Cell;
import io.minikafka.console.ui.Dialog;
import io.minikafka.console.ui.Field;
import io.minikafka.console.ui.Link;
import io.minikafka.console.ui.Page;
import io.minikafka.console.ui.Response;
import io.minikafka.console.ui.Table;
import io.minikafka.console.ui.Tone;
import io.minikafka.console.ui.Url;
import java.util.List;
import java.util.Locale;
import java.util.function.UnaryOperator;

/** Lists, creates and deletes ACLs. */
public final class AclViews {
  private static final Url ACLS = Url.of("acls");
  private static final String USER = "User:";
  private static final String CLUSTER = "CLUSTER";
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

  private AclViews() {}

  private static AclServiceGrpc.AclServiceBlockingStub acls(Request request) {
    return AclServiceGrpc.newBlockingStub(request.admin());
  }

  public static Page list(Request request) {
    var page = new Page("ACLs");
    List<Acl> acls;
    try {
      acls = acls(request).list(AclServiceListRequest.getDefaultInstance()).getAclsList();
    } catch (StatusRuntimeException e) {
      if (e.getStatus().getCode() != Status.Code.FAILED_PRECONDITION) {
        throw e;
      }
      return page.add(
          table(List.of())
              .ifEmpty(
                  "Security is off, so every client may do everything. Set minikafka.security.enabled=true to use ACLs.")
              .first(0));
    }
    var table = table(acls).ifEmpty("Only superusers can do anything until you create one.");
    if (request.access().allowsCluster(ALTER)) {
      page.action(Link.action("Create ACL", Url.of("acls/create")).primary());
      table.actions(acl -> Cell.actions(Link.action("Delete", deleteUrl(acl)).dangerous()));
    }
    return page.add(table.paged(request.url()));
  }

  private static Table<Acl> table(List<Acl> acls) {
    return new Table<>("ACLs", acls)
        .text("Principal", acl -> Cell.text(acl.getPrincipal()))
        .text(
            "Permission",
            acl -> acl.getDeny() ? Cell.badge("deny", Tone.BAD) : Cell.badge("allow", Tone.GOOD))
        .text("Operation", acl -> Cell.text(word(acl.getOperation())))
        .text("Type", acl -> Cell.text(word(acl.getResourceType())))
        .text("Resource", acl -> Cell.code(acl.getResourceName()))
        .text("Pattern", acl -> Cell.text(acl.getPrefixed() ? "prefixed" : "literal"))
        .text("Host", acl -> Cell.code(acl.getHost()));
  }

  /** As the CLI spells an operation or type. */
  private static String word(String constant) {
    return constant.toLowerCase(Locale.ROOT).replace('_', '-');
  }

  private static Url deleteUrl(Acl acl) {
    return Url.of("acls/delete")
        .with("principal", acl.getPrincipal())
        .with("permission", acl.getDeny() ? "deny" : "allow")
        .with("operation", acl.getOperation())
        .with("type", acl.getResourceType())
        .with("name", acl.getResourceName())
        .with("prefixed", acl.getPrefixed() ? "on" : "")
        .with("host", acl.getHost());
  }

  /** Reads the fields of the form, or the parameters of {@link #deleteUrl}. */
  private static Acl acl(UnaryOperator<String> field) {
    String principal = field.apply("principal");
    boolean cluster = field.apply("type").equals(CLUSTER);
    return Acl.newBuilder()
        .setPrincipal(principal.startsWith(USER) ? principal : USER + principal)
        .setDeny(field.apply("permission").equals("deny"))
        .setOperation(field.apply("operation"))
        .setResourceType(field.apply("type"))
        .setResourceName(
            cluster && field.apply("name").isEmpty() ? "kafka-cluster" : field.apply("name"))
        .setPrefixed(!field.apply("prefixed").isEmpty())
        .setHost(field.apply("host").strip())
        .build();
  }

  public static Dialog askCreate(Request request) {
    Field operation = Field.select("operation", "Operation");
    OPERATIONS.forEach(name -> operation.option(name, word(name)));
    String[] named = {"TOPIC", "GROUP", "TRANSACTIONAL_ID"};
    Field type = Field.select("type", "Resource type");
    List.of(named).forEach(name -> type.option(name, word(name)));
    return new Dialog("Create an ACL", ACLS)
        .add(
            Field.text("principal", "User")
                .mandatory()
                .explained("A name, a certificate subject, or * for every user."))
        .add(
            Field.select("permission", "Permission")
                .option("allow", "allow")
                .option("deny", "deny"))
        .add(
            operation.explained(
                "A producer needs write on its topics. A consumer needs read on its topics and group."))
        .add(type.option(CLUSTER, word(CLUSTER)))
        .add(
            Field.text("name", "Resource name")
                .onlyIf("type", named)
                .explained("A name, or * for all."))
        .add(Field.checkbox("prefixed", "Match every name with this prefix").onlyIf("type", named))
        .add(Field.text("host", "Client IP address").filledWith("*"))
        .submit("Create ACL");
  }

  public static Response create(Request request) {
    // The form hides these two for the cluster, but still posts them.
    boolean cluster = request.field("type").equals(CLUSTER);
    Acl acl =
        acl(
            name ->
                cluster && (name.equals("name") || name.equals("prefixed"))
                    ? ""
                    : request.field(name));
    int created =
        acls(request)
            .create(AclServiceCreateRequest.newBuilder().addAcls(acl).build())
            .getAclsCount();
    return new Response.Redirect(
        ACLS, created > 0 ? "Created the ACL." : "That ACL already exists.");
  }

  public static Dialog askDelete(Request request) {
    Acl acl = delete(request, true);
    var command =
        new ShellCommand("acl delete", acl.getPrincipal())
            .option("--operation", word(acl.getOperation()));
    if (acl.getResourceType().equals(CLUSTER)) {
      command.flag("--cluster");
    } else {
      command.option("--" + word(acl.getResourceType()), acl.getResourceName());
    }
    if (acl.getPrefixed()) {
      command.flag("--prefixed");
    }
    if (acl.getDeny()) {
      command.flag("--deny");
    }
    if (!acl.getHost().equals("*")) {
      command.option("--host", acl.getHost());
    }
    return new Dialog("Delete this ACL?", ACLS)
        .add(table(List.of(acl)).first(1))
        .text("The change applies to open connections at once.")
        .command(command)
        .destroy("Delete ACL");
  }

  public static Response delete(Request request) {
    delete(request, false);
    return new Response.Redirect(ACLS, "Deleted the ACL.");
  }

  private static Acl delete(Request request, boolean validateOnly) {
    var delete = AclServiceDeleteRequest.newBuilder().addAcls(acl(request::query));
    return acls(request).delete(delete.setValidateOnly(validateOnly).build()).getAclsList().stream()
        .findFirst()
        .orElseThrow(
            () ->
                Status.NOT_FOUND.withDescription("That ACL does not exist.").asRuntimeException());
  }
}
