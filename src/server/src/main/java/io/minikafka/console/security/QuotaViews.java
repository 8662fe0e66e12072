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
import java.util.function.Predicate;

/** Lists, sets and deletes byte-rate quotas. An empty user name stands for the default. */
public final class QuotaViews {
  private static final Url QUOTAS = Url.of("quotas");
  private static final Url SET = Url.of("quotas/set");
  private static final String DEFAULT = "(default)";

  private QuotaViews() {}

  public static Page list(Request request) {
    var quotas =
        QuotaServiceGrpc.newBlockingStub(request.admin())
            .list(QuotaServiceListRequest.getDefaultInstance());
    var page = new Page("Quotas");
    var table =
        new Table<>("quotas", quotas.getQuotasList())
            .text(
                "User",
                quota ->
                    quota.getIsDefault()
                        ? Cell.badge(DEFAULT, Tone.NEUTRAL)
                        : Cell.text(quota.getUser()))
            .number("Produce", quota -> rate(quota.getProduceBytesPerSecond()))
            .number("Fetch", quota -> rate(quota.getFetchBytesPerSecond()))
            .ifEmpty("Set one to limit how many bytes per second a user may produce or fetch.");
    if (quotas.getQuotasList().stream().anyMatch(quota -> !quota.getWarning().isEmpty())) {
      table.text("Warning", quota -> Cell.text(quota.getWarning()).toned(Tone.WARNING));
    }
    page.action(Link.action("Set quota", SET).primary());
    table.actions(QuotaViews::actions);
    return page.add(table.paged(request.url()));
  }

  private static Cell rate(long bytesPerSecond) {
    return Cell.rate(bytesPerSecond).when(bytesPerSecond > 0);
  }

  private static Cell actions(Quota quota) {
    Url edit =
        SET.with("user", quota.getUser())
            .with("produce", exact(quota.getProduceBytesPerSecond()))
            .with("fetch", exact(quota.getFetchBytesPerSecond()));
    return Cell.actions(
        Link.action("Edit", edit),
        Link.action("Delete", Url.of("quotas/delete").with("user", quota.getUser())).dangerous());
  }

  private static String exact(long rate) {
    return rate == 0 ? "" : rate % (1 << 20) == 0 ? (rate >> 20) + "MiB" : Long.toString(rate);
  }

  public static Dialog askSet(Request request) {

    return new Dialog("Set a quota", QUOTAS)
        .add(
            Field.text("user", "User")
                .filledWith(request.query("user"))
                .explained(
                    "Leave it empty for the default, which applies to each user without a rate."))
        .add(
            Field.text("produce", "Produce rate")
                .filledWith(request.query("produce"))
                .explained(hint(request, "produce")))
        .add(
            Field.text("fetch", "Fetch rate")
                .filledWith(request.query("fetch"))
                .explained(hint(request, "fetch")))
        .submit("Set quota");
  }

  private static String hint(Request request, String rate) {
    return "Bytes per second, such as 10MiB. "
        + (request.query(rate).isEmpty()
            ? "If it is empty, this rate stays as it is."
            : "Clear it to remove this rate.");
  }

  public static Response set(Request request) {
    long produce = bytes(request.field("produce"));
    long fetch = bytes(request.field("fetch"));
    if (produce == 0 && fetch == 0) {
      throw Request.invalid("Give a produce rate, a fetch rate or both.");
    }
    String typed = UserNames.parse(request.field("user"));
    String user = typed.equals(DEFAULT) ? "" : typed;
    QuotaServiceSetResponse response = set(request, edited(request, change(user, produce, fetch)));
    return new Response.Redirect(QUOTAS, "Set " + name(user) + ".")
        .warning(response.getQuota().getWarning())
        .warnings(response.getWarningsList());
  }

  /** Keeps a rate whose field is untouched, because the form may not show its current value. */
  private static QuotaServiceSetRequest.Builder edited(
      Request request, QuotaServiceSetRequest.Builder change) {
    boolean sameUser = change.getUser().equals(request.query("user"));
    Predicate<String> untouched =
        rate -> request.field(rate).strip().equals(sameUser ? request.query(rate) : "");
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
            .orElseThrow(
                () ->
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
