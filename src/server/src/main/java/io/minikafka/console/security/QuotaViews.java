package io.minikafka.console.security;

import io.minikafka.admin.v1.Quota;
import io.minikafka.admin.v1.QuotaServiceGrpc;
import io.minikafka.admin.v1.QuotaServiceListRequest;
import io.minikafka.admin.v1.QuotaServiceSetRequest;
import io.minikafka.admin.v1.QuotaServiceSetResponse;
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
import io.minikafka.text.Units;
import java.util.List;
import java.util.function.Predicate;

/** Lists, sets and deletes byte-rate quotas. An empty user name stands for the default. */
public final class QuotaViews {
  private static final Url QUOTAS = Url.of("quotas");
  private static final Url SET = Url.of("quotas/set");
  private static final String DEFAULT = "(default)";
  private static final String STORED = "stored-";

  private QuotaViews() {}

  public static Page list(Request request) {
    List<Quota> quotas = quotas(request);
    var page = new Page("Quotas");
    var table =
        new Table<>("quotas", quotas)
            .text(
                "User",
                quota ->
                    quota.getIsDefault()
                        ? Cell.badge(DEFAULT, Tone.NEUTRAL)
                        : Cell.text(quota.getUser()))
            .number("Produce", quota -> rate(quota.getProduceBytesPerSecond()))
            .number("Fetch", quota -> rate(quota.getFetchBytesPerSecond()))
            .ifEmpty("Set one to limit how many bytes per second a user may produce or fetch.");
    if (quotas.stream().anyMatch(quota -> !quota.getWarning().isEmpty())) {
      table.text("Warning", quota -> Cell.text(quota.getWarning()).toned(Tone.WARNING));
    }
    page.action(Link.action("Set quota", SET).primary());
    table.actions(QuotaViews::actions);
    return page.add(table.paged(request.url()));
  }

  private static List<Quota> quotas(Request request) {
    return QuotaServiceGrpc.newBlockingStub(request.admin())
        .list(QuotaServiceListRequest.getDefaultInstance())
        .getQuotasList();
  }

  private static Cell rate(long bytesPerSecond) {
    return Cell.rate(bytesPerSecond).when(bytesPerSecond > 0);
  }

  private static Cell actions(Quota quota) {
    return Cell.actions(
        Link.action("Edit", SET.with("user", quota.getIsDefault() ? DEFAULT : quota.getUser())),
        Link.action("Delete", Url.of("quotas/delete").with("user", quota.getUser())).dangerous());
  }

  private static String exact(long rate) {
    return rate == 0 ? "" : rate % (1 << 20) == 0 ? (rate >> 20) + "MiB" : Long.toString(rate);
  }

  public static Dialog askSet(Request request) {
    Quota stored = stored(request);
    var dialog =
        new Dialog("Set a quota", QUOTAS)
            .add(
                Field.text("user", "User")
                    .filledWith(request.query("user"))
                    .explained(
                        "Leave it empty for the default, which applies to each user without a rate."));
    addRate(request, dialog, "produce", "Produce rate", stored.getProduceBytesPerSecond());
    addRate(request, dialog, "fetch", "Fetch rate", stored.getFetchBytesPerSecond());
    return dialog.submit("Set quota");
  }

  /** The quota that the URL names. It has no rates if there is none. */
  private static Quota stored(Request request) {
    String named = request.query("user");
    List<Quota> all = named.isEmpty() ? List.of() : quotas(request);
    return all.stream()
        .filter(quota -> quota.getUser().equals(user(named)))
        .findFirst()
        .orElse(Quota.getDefaultInstance());
  }

  /** A rate in the URL is a proposal, so the dialog carries the stored rate to compare it with. */
  private static void addRate(
      Request request, Dialog dialog, String name, String label, long storedRate) {
    // After an error, the fields keep their text, and so must the rate that it is compared with.
    String stored = request.form().getOrDefault(STORED + name, exact(storedRate));
    String hint =
        stored.isEmpty()
            ? "If it is empty, this rate stays as it is."
            : "Clear it to remove this rate.";
    dialog
        .add(
            Field.text(name, label)
                .filledWith(request.query(name).isEmpty() ? stored : request.query(name))
                .explained("Bytes per second, such as 10MiB. " + hint))
        .carry(STORED + name, stored);
  }

  private static String user(String name) {
    return name.equals(DEFAULT) ? "" : name;
  }

  public static Response set(Request request) {
    long produce = bytes(request.field("produce"));
    long fetch = bytes(request.field("fetch"));
    if (produce == 0 && fetch == 0) {
      throw Request.invalid("Give a produce rate, a fetch rate or both.");
    }
    String user = user(UserNames.parse(request.field("user")));
    QuotaServiceSetResponse response = set(request, edited(request, change(user, produce, fetch)));
    return new Response.Redirect(QUOTAS, "Set " + name(user) + ".")
        .warning(response.getQuota().getWarning())
        .warnings(response.getWarningsList());
  }

  /** Omits a rate that the form does not change, because it may have been set since. */
  private static QuotaServiceSetRequest.Builder edited(
      Request request, QuotaServiceSetRequest.Builder change) {
    boolean sameUser = change.getUser().equals(user(request.query("user")));
    Predicate<String> untouched =
        rate -> request.field(rate).strip().equals(sameUser ? request.field(STORED + rate) : "");
    if (untouched.test("produce")) {
      change.clearProduceBytesPerSecond();
    }
    if (untouched.test("fetch")) {
      change.clearFetchBytesPerSecond();
    }
    return change;
  }

  /** Rejects 0, which could be meant as either blocked or unlimited. */
  private static long bytes(String text) {
    return text.isBlank()
        ? 0
        : Units.rate(text)
            .orElseThrow(() ->
                Request.invalid(
                    "'%s' is not a positive rate; use bytes or a unit, as in 10MiB."
                        .formatted(text)));
  }

  public static Dialog askDelete(Request request) {
    String user = request.query("user");
    set(request, change(user, 0, 0).setValidateOnly(true));
    return new Dialog("Delete " + name(user) + "?", QUOTAS)
        .text(
            user.isEmpty()
                ? "Users without a quota of their own become unlimited."
                : "The default quota then applies, if there is one.")
        .command(user.isEmpty() ? "quota delete --default" : new ShellCommand("quota delete", user))
        .destroy("Delete quota");
  }

  public static Response delete(Request request) {
    set(request, change(request.query("user"), 0, 0));
    return new Response.Redirect(QUOTAS, "Deleted " + name(request.query("user")) + ".");
  }

  private static String name(String user) {
    return user.isEmpty() ? "the default quota" : "the quota of " + user;
  }

  private static QuotaServiceSetRequest.Builder change(String user, long produce, long fetch) {
    return QuotaServiceSetRequest.newBuilder()
        .setUser(user)
        .setIsDefault(user.isEmpty())
        .setProduceBytesPerSecond(produce)
        .setFetchBytesPerSecond(fetch);
  }

  private static QuotaServiceSetResponse set(
      Request request, QuotaServiceSetRequest.Builder change) {
    return QuotaServiceGrpc.newBlockingStub(request.admin()).set(change.build());
  }
}
