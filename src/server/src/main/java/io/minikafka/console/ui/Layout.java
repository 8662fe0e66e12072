package io.minikafka.console.ui;

import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A complete HTML document.
 *
 * @param path of the current page
 * @param user empty if security is disabled or nobody is logged in
 * @param notice the result of the last action
 * @param assets the version of the scripts and styles
 * @param offered selects the tabs and the entries of the navigation
 */
public record Layout(
    Page page,
    String path,
    String user,
    boolean canLogOut,
    boolean readOnly,
    @Nullable Alert notice,
    String assets,
    Predicate<Link> offered)
    implements Block {
  /** An entry of the navigation or a tab. */
  public record Item(String label, String href, String icon, boolean current) {}

  /** Entries under a heading. */
  public record Section(String label, List<Item> items) {}

  public List<Section> sections() {
    return allSections().stream()
        .map(section ->
            new Section(section.label, section.items.stream().filter(this::shows).toList()))
        .filter(section -> !section.items.isEmpty())
        .toList();
  }

  private boolean shows(Item item) {
    return offered.test(Link.to(item.label, new Url(item.href, Map.of())));
  }

  private List<Section> allSections() {
    return List.of(
        new Section(
            "",
            List.of(
                new Item("Overview", Url.ROOT, "overview", path.equals(Url.ROOT)),
                item("Topics", "topics"),
                item("Schemas", "schemas"),
                item("Groups", "groups"),
                item("Transactions", "transactions"),
                item("Connections", "connections"))),
        new Section(
            "Security",
            List.of(
                item("Users", "users"),
                item("ACLs", "acls"),
                item("Quotas", "quotas"),
                item("Audit", "audit"))),
        new Section(
            "Operations",
            List.of(
                item("Broker", "broker"),
                item("Verify", "verify"),
                item("Backup", "backup"),
                item("Bucket", "bucket"))));
  }

  private Item item(String label, String name) {
    return new Item(label, Url.ROOT + name, name, path.startsWith(Url.ROOT + name));
  }

  public List<Item> tabs() {
    return page.tabs().stream()
        .filter(offered)
        .map(
            tab -> new Item(tab.label(), tab.href(), "", (tab.href() + "?").startsWith(path + "?")))
        .toList();
  }

  /** The login pages have no navigation. */
  public boolean bare() {
    return path.startsWith(Url.ROOT + "login");
  }

  @Override
  public String template() {
    return "layout";
  }
}
