package io.minikafka.console.security;

import static io.minikafka.cli.security.AclText.word;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.minikafka.admin.v1.Acl;
import io.minikafka.admin.v1.AclServiceDeleteRequest;
import io.minikafka.admin.v1.AclServiceGrpc;
import io.minikafka.admin.v1.AclServiceListRequest;
import io.minikafka.admin.v1.AclServiceListResponse;
import io.minikafka.cli.output.ShellCommand;
import io.minikafka.cli.security.AclText;
import io.minikafka.console.http.Request;
import io.minikafka.console.ui.Alert;
import io.minikafka.console.ui.Cell;
import io.minikafka.console.ui.Dialog;
import io.minikafka.console.ui.Link;
import io.minikafka.console.ui.Page;
import io.minikafka.console.ui.Response;
import io.minikafka.console.ui.Table;
import io.minikafka.console.ui.Tone;
import io.minikafka.console.ui.Url;
import java.util.List;
import java.util.Optional;

/** Lists and deletes ACLs. */
public final class AclViews {
  static final Url ACLS = Url.of("acls");
  static final String CLUSTER = "CLUSTER";

  static final String PERMISSIVE =
      "The ACL mode is permissive, so every user may use the resources that no ACL names.";
  private static final int MAX_WARNINGS = 5;

  private AclViews() {}

  static AclServiceGrpc.AclServiceBlockingStub acls(Request request) {
    return AclServiceGrpc.newBlockingStub(request.admin());
  }

  /**
   * Empty if the broker does not enforce ACLs.
   *
   * @param user empty for all ACLs, or else the user to whom they apply
   */
  static Optional<AclServiceListResponse> list(Request request, String user) {
    try {
      return Optional.of(
          acls(request).list(AclServiceListRequest.newBuilder().setUser(user).build()));
    } catch (StatusRuntimeException e) {
      if (e.getStatus().getCode() != Status.Code.FAILED_PRECONDITION) {
        throw e;
      }
      return Optional.empty();
    }
  }

  public static Page list(Request request) {
    String user = request.query("user");
    Page page =
        user.isEmpty()
            ? new Page("ACLs")
            : new Page("ACLs that apply to " + user).under("Users", Url.of("users"));
    Optional<AclServiceListResponse> found = list(request, user);
    if (found.isEmpty()) {
      return page.add(
          table(List.of())
              .ifEmpty(
                  "Security is off or ACLs are off, so every client may do everything. See minikafka.security.enabled and minikafka.security.acl-mode.")
              .first(0));
    }
    List<Acl> acls = found.get().getAclsList();
    var table = table(acls);
    if (found.get().getStrict()) {
      table.ifEmpty("Only a superuser can do anything without an ACL.");
    } else {
      page.add(new Alert(Tone.NEUTRAL, PERMISSIVE));
    }
    page.action(Link.action("Create ACL", Url.of("acls/create")))
        .action(Link.action("Allow producer or consumer", Url.of("acls/allow")).primary());
    table.actions(acl -> Cell.actions(Link.action("Delete", deleteUrl(acl)).dangerous()));
    warnings(acls).forEach(page::add);
    return page.add(table.paged(request.url()));
  }

  static Table<Acl> table(List<Acl> acls) {
    return new Table<>("ACLs", acls)
        .text("Principal", acl -> Cell.text(acl.getPrincipal()))
        .text("Permission", AclViews::permission)
        .text("Operation", acl -> Cell.text(word(acl.getOperation())))
        .text("Type", acl -> Cell.text(word(acl.getResourceType())))
        .text("Resource", acl -> Cell.code(acl.getResourceName()))
        .text("Pattern", acl -> Cell.text(acl.getPrefixed() ? "prefixed" : "literal"))
        .text("Host", acl -> Cell.code(acl.getHost()));
  }

  private static Cell permission(Acl acl) {
    String permission = acl.getDeny() ? "deny" : "allow";
    return acl.getWarning().isEmpty()
        ? Cell.badge(permission, acl.getDeny() ? Tone.BAD : Tone.GOOD)
        : Cell.badge(permission + ", " + AclText.status(acl), Tone.WARNING);
  }

  /** One for each of the first few reasons. */
  static List<Alert> warnings(List<Acl> acls) {
    return Alert.first(
        MAX_WARNINGS,
        acls.stream()
            .filter(acl -> !acl.getWarning().isEmpty())
            .map(acl -> "An ACL %s: %s.".formatted(AclText.status(acl), acl.getWarning()))
            .distinct()
            .map(text -> new Alert(Tone.WARNING, text))
            .toList());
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

  /** Takes the parameters of {@link #deleteUrl} unchanged, so that a mistyped ACL is found too. */
  private static Acl acl(Request request) {
    return Acl.newBuilder()
        .setPrincipal(request.query("principal"))
        .setDeny(request.query("permission").equals("deny"))
        .setOperation(request.query("operation"))
        .setResourceType(request.query("type"))
        .setResourceName(request.query("name"))
        .setPrefixed(!request.query("prefixed").isEmpty())
        .setHost(request.query("host"))
        .build();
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
    var dialog = new Dialog("Delete this ACL?", ACLS).add(table(List.of(acl)).first(1));
    warnings(List.of(acl)).forEach(dialog::add);
    if (acl.getDeny()) {
      dialog.add(new Alert(Tone.WARNING, "Deleting a deny can widen access."));
    }
    return dialog
        .text("The change applies to open connections at once.")
        .command(command)
        .destroy("Delete ACL");
  }

  public static Response delete(Request request) {
    delete(request, false);
    return new Response.Redirect(ACLS, "Deleted the ACL.");
  }

  private static Acl delete(Request request, boolean validateOnly) {
    var delete = AclServiceDeleteRequest.newBuilder().addAcls(acl(request));
    return acls(request).delete(delete.setValidateOnly(validateOnly).build()).getAclsList().stream()
        .findFirst()
        .orElseThrow(() ->
            Status.NOT_FOUND.withDescription("That ACL does not exist.").asRuntimeException());
  }
}
