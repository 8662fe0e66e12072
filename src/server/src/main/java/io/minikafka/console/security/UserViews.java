package io.minikafka.console.security;

import static io.minikafka.security.acl.Operation.DESCRIBE;

import io.minikafka.admin.v1.Acl;
import io.minikafka.admin.v1.AclServiceListResponse;
import io.minikafka.admin.v1.User;
import io.minikafka.admin.v1.UserServiceCreateRequest;
import io.minikafka.admin.v1.UserServiceDeleteRequest;
import io.minikafka.admin.v1.UserServiceGrpc;
import io.minikafka.admin.v1.UserServiceListRequest;
import io.minikafka.admin.v1.UserServiceSetGroupsRequest;
import io.minikafka.admin.v1.UserServiceSetPasswordRequest;
import io.minikafka.cli.output.ShellCommand;
import io.minikafka.cli.security.AclText;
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
import io.minikafka.text.Listing;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Manages the users who have a password. */
public final class UserViews {
  private static final Url USERS = Url.of("users");

  private static final int MAX_NAMED_ACLS = 5;

  private UserViews() {}

  private static UserServiceGrpc.UserServiceBlockingStub users(Request request) {
    return UserServiceGrpc.newBlockingStub(request.admin());
  }

  public static Page list(Request request) {
    var page = new Page("Users");
    var table =
        new Table<>(
                "users",
                users(request).list(UserServiceListRequest.getDefaultInstance()).getUsersList())
            .text("Name", user -> Cell.text(user.getName()))
            .text("Access", UserViews::access)
            .text("Groups", user -> Cell.text(String.join(", ", user.getGroupsList())))
            .text("Mechanisms", user -> Cell.text(String.join(", ", user.getMechanismsList())))
            .minor()
            .ifEmpty(
                "Create one for each application. Passwords are checked once minikafka.security.enabled is true.");
    page.action(Link.action("Create user", Url.of("users/create")).primary());
    table.actions(UserViews::actions);
    return page.add(table.paged(request.url()));
  }

  private static Cell access(User user) {
    return user.getSuperuser()
        ? Cell.badge("superuser", Tone.WARNING)
        : Cell.text("ACLs").linkedTo(Url.of("acls").with("user", user.getName()));
  }

  /** The password of the built-in user comes from a file. */
  private static Cell actions(User user) {
    return user.getName().equals("admin")
        ? Cell.actions()
        : Cell.actions(
            Link.action("Set password", Url.of("users/password").with("user", user.getName())),
            Link.action("Set groups", Url.of("users/groups").with("user", user.getName())),
            Link.action("Delete", Url.of("users/delete").with("user", user.getName())).dangerous());
  }

  public static Dialog askCreate(Request request) {
    return new Dialog("Create a user", USERS)
        .add(Field.text("name", "Name").mandatory())
        .add(Field.password("password", "Password").mandatory())
        .add(Field.password("repeated", "Repeat the password").mandatory())
        .add(groups())
        .submit("Create user");
  }

  private static Field groups() {
    return Field.text("groups", "Groups (optional)")
        .explained("Names separated by commas. The ACLs for Group:NAME apply to the user.");
  }

  public static Dialog askGroups(Request request) {
    String name = request.query("user");
    List<String> groups =
        users(request).list(UserServiceListRequest.getDefaultInstance()).getUsersList().stream()
            .filter(user -> user.getName().equals(name))
            .flatMap(user -> user.getGroupsList().stream())
            .toList();
    return new Dialog("Set the groups of " + name, USERS)
        .text("The change applies to open connections at once.")
        .add(groups().filledWith(String.join(", ", groups)))
        .carry("shown", String.join(",", groups))
        .submit("Set groups");
  }

  public static Response setGroups(Request request) {
    String name = request.query("user");
    var change =
        UserServiceSetGroupsRequest.newBuilder()
            .setName(name)
            .addAllGroups(UserNames.groups(request.field("groups")));
    if (request.form().containsKey("shown")) {
      change.getExpectedGroupsBuilder().addAllNames(UserNames.groups(request.field("shown")));
    }
    var _ = users(request).setGroups(change.build());
    return new Response.Redirect(USERS, "Changed the groups of " + name + ".");
  }

  private static String password(Request request) {
    if (!request.field("password").equals(request.field("repeated"))) {
      throw Request.invalid("The passwords differ.");
    }
    return request.field("password");
  }

  public static Response create(Request request) {
    String name = UserNames.parse(request.field("name"));
    List<String> groups = UserNames.groups(request.field("groups"));
    var _ =
        users(request)
            .create(
                UserServiceCreateRequest.newBuilder()
                    .addAllGroups(groups)
                    .setName(name)
                    .setPassword(password(request))
                    .build());
    String created = "Created user " + name + ".";
    if (!request.access().allowsCluster(DESCRIBE)) {
      return new Response.Redirect(USERS, created);
    }
    List<String> rights = rights(request, name);
    return new Response.Redirect(
            USERS, created + (rights.isEmpty() ? " It can do nothing until an ACL allows it." : ""))
        .warnings(rights);
  }

  /** What a new user may do already; empty if nothing. */
  private static List<String> rights(Request request, String name) {
    Optional<AclServiceListResponse> found = AclViews.list(request, name);
    if (found.isEmpty()) {
      return List.of("ACLs are not enforced, so it may do everything.");
    }
    if (users(request).list(UserServiceListRequest.getDefaultInstance()).getUsersList().stream()
        .anyMatch(user -> user.getName().equals(name) && user.getSuperuser())) {
      return List.of("It is a superuser, and may do everything.");
    }
    List<Acl> acls = found.get().getAclsList();
    List<String> rights = new ArrayList<>();
    if (!acls.stream().allMatch(Acl::getDeny)) {
      rights.add(
          "ACLs apply to it already: "
              + Listing.of(acls.stream().map(AclText::rule).toList(), MAX_NAMED_ACLS));
    }
    if (!found.get().getStrict()) {
      rights.add(AclViews.PERMISSIVE);
    }
    return List.copyOf(rights);
  }

  public static Dialog askPassword(Request request) {
    String name = request.query("user");
    return new Dialog("Set the password of " + name, USERS)
        .text("Connections and console sessions that use the old password end at once.")
        .add(Field.password("password", "New password").mandatory())
        .add(Field.password("repeated", "Repeat the password").mandatory())
        .command(new ShellCommand("user set-password", name))
        .submit("Set password");
  }

  public static Response setPassword(Request request) {
    String name = request.query("user");
    var _ =
        users(request)
            .setPassword(
                UserServiceSetPasswordRequest.newBuilder()
                    .setName(name)
                    .setPassword(password(request))
                    .build());
    return new Response.Redirect(USERS, "Changed the password of " + name + ".");
  }

  public static Dialog askDelete(Request request) {
    String name = request.query("user");
    var _ =
        users(request)
            .delete(
                UserServiceDeleteRequest.newBuilder().setName(name).setValidateOnly(true).build());
    return new Dialog("Delete user " + name + "?", USERS)
        .text("Its connections and console sessions end at once. Its ACLs are kept.")
        .command(new ShellCommand("user delete", name))
        .destroy("Delete user");
  }

  public static Response delete(Request request) {
    String name = request.query("user");
    var _ = users(request).delete(UserServiceDeleteRequest.newBuilder().setName(name).build());
    return new Response.Redirect(USERS, "Deleted user " + name + ".");
  }
}
