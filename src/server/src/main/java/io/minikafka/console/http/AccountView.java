package io.minikafka.console.http;

import io.minikafka.caller.UserGroups;
import io.minikafka.console.ui.Alert;
import io.minikafka.console.ui.Cell;
import io.minikafka.console.ui.Facts;
import io.minikafka.console.ui.Page;
import io.minikafka.console.ui.Table;
import io.minikafka.console.ui.Tone;
import io.minikafka.frontend.grpc.local.Identity;
import java.util.List;

/** Shows visitors the names by which ACLs match them. It needs no permission. */
final class AccountView {
  private AccountView() {}

  static Page show(Request request, Identity visitor, List<String> groups) {
    boolean superuser = request.access().isUnrestricted();
    Page page =
        new Page("Your account")
            .add(
                Facts.list("")
                    .add("Name", Cell.text(visitor.profile().name()))
                    .add("Email", Cell.text(visitor.profile().email()))
                    .add("Principal", Cell.code(visitor.name()))
                    .add(
                        "Access",
                        Cell.text(
                            superuser
                                ? "Unrestricted"
                                : "By the ACLs of your principal and groups")));
    if (visitor.groups().equals(UserGroups.UNKNOWN) && !superuser) {
      return page.add(
          new Alert(
              Tone.WARNING,
              "Your groups are unknown, because the identity provider did not send them. The denies of all groups apply to you, and their allows do not."));
    }
    return page.add(
        new Table<>("groups", groups)
            .title("Your groups")
            .text("Principal", group -> Cell.code("Group:" + group))
            .paged(request.url()));
  }
}
