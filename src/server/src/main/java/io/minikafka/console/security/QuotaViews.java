package io.minikafka.console.security;

import io.grpc.Status;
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
import java.util.Optional;

/** Lists, sets and deletes byte-rate quotas. An empty user name stands for the default. */
public final class QuotaViews {
  private static final Url QUOTAS = Url.of("quotas");
  private static final Url SET = Url.of("quotas/set");
  private static final String DEFAULT = "(default)";
  private static final String STORED = "stored-";
  private static final Quota NONE = Quota.getDefaultInstance();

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
    String named = request.query("user");
    Optional<Quota> found = named.isEmpty() ? Optional.empty() : find(request, user(named));
    var dialog =
        new Dialog(named.equals(DEFAULT) ? "Set the default quota" : "Set a quota", QUOTAS);
    if (!named.equals(DEFAULT)) {
      Field user = Field.text("user", "User").filledWith(named);
      dialog.add(
          found.isPresent()
              ? user.mandatory().explained("If you change it, the quota moves to that user.")
              : user.explained(
                  "Leave it empty for the default, which applies to each user without a rate."));
    }
    Quota stored = found.orElse(NONE);
    return carryRates(dialog, stored)
        .add(rateField(request, "produce", "Produce rate", stored.getProduceBytesPerSecond()))
        .add(rateField(request, "fetch", "Fetch rate", stored.getFetchBytesPerSecond()))
        .submit("Set quota");
  }

  private static Optional<Quota> find(Request request, String user) {
    return quotas(request).stream().filter(quota -> quota.getUser().equals(user)).findFirst();
  }

  /** A rate in the URL is a proposal. */
  private static Field rateField(Request request, String name, String label, long stored) {
    String hint =
        stored == 0 ? "If it is empty, this rate stays as it is." : "Clear it to remove this rate.";
    return Field.text(name, label)
        .filledWith(request.query(name).isEmpty() ? exact(stored) : request.query(name))
        .explained("Bytes per second, such as 10MiB. " + hint);
  }

  private static Dialog carryRates(Dialog dialog, Quota stored) {
    return dialog
        .carry(STORED + "produce", exact(stored.getProduceBytesPerSecond()))
        .carry(STORED + "fetch", exact(stored.getFetchBytesPerSecond()));
  }

  /** The rates that the dialog showed; {@link #NONE} for a new quota. */
  private static Quota shown(Request request) {
    return Quota.newBuilder()
        .setProduceBytesPerSecond(bytes(request.field(STORED + "produce")))
        .setFetchBytesPerSecond(bytes(request.field(STORED + "fetch")))
        .build();
  }

  private static String user(String name) {
    return name.equals(DEFAULT) ? "" : name;
  }

  public static Response set(Request request) {
    String old = user(request.query("user"));
    String user = user(UserNames.parse(request.field("user")));
    long produce = bytes(request.field("produce"));
    long fetch = bytes(request.field("fetch"));
    Quota shown = shown(request);
    boolean moves = !shown.equals(NONE) && !user.equals(old);
    if (produce == 0 && fetch == 0 && (shown.equals(NONE) || moves)) {
      throw Request.invalid("Give a produce rate, a fetch rate or both.");
    }
    var change = change(user, produce, fetch);
    var response = moves ? move(request, old, change) : set(request, edited(request, change));
    Quota now = response.getQuota();
    String notice =
        moves
            ? "Moved %s to %s.".formatted(name(old), user)
            : (now.getProduceBytesPerSecond() == 0 && now.getFetchBytesPerSecond() == 0
                    ? "Deleted %s."
                    : "Set %s.")
                .formatted(name(user));
    return new Response.Redirect(QUOTAS, notice)
        .warning(now.getWarning())
        .warnings(response.getWarningsList());
  }

  /** Omits a rate that the form does not change, and so allows that it has been set since. */
  private static QuotaServiceSetRequest.Builder edited(
      Request request, QuotaServiceSetRequest.Builder change) {
    Quota shown = shown(request);
    Quota current = shown.equals(NONE) ? NONE : require(request, change.getUser());
    Quota.Builder expected = shown.toBuilder();
    if (change.getProduceBytesPerSecond() == shown.getProduceBytesPerSecond()) {
      change.clearProduceBytesPerSecond();
      expected.setProduceBytesPerSecond(current.getProduceBytesPerSecond());
    }
    if (change.getFetchBytesPerSecond() == shown.getFetchBytesPerSecond()) {
      change.clearFetchBytesPerSecond();
      expected.setFetchBytesPerSecond(current.getFetchBytesPerSecond());
    }
    return shown.equals(NONE) ? change : change.setExpectedQuota(expected);
  }

  /** Sets the new quota first, so that an invalid name loses nothing. */
  private static QuotaServiceSetResponse move(
      Request request, String old, QuotaServiceSetRequest.Builder change) {
    if (change.getIsDefault() || find(request, change.getUser()).isPresent()) {
      throw Request.invalid("Name a user who has no quota yet.");
    }
    if (!require(request, old).toBuilder()
        .clearUser()
        .clearWarning()
        .build()
        .equals(shown(request))) {
      throw Request.invalid("The quota was changed since the preview; nothing was changed.");
    }
    QuotaServiceSetResponse response = set(request, change.setExpectedQuota(NONE));
    set(request, change(old, 0, 0).setExpectedQuota(shown(request)));
    return response;
  }

  private static Quota require(Request request, String user) {
    return find(request, user)
        .orElseThrow(() ->
            Status.NOT_FOUND.withDescription(name(user) + " does not exist").asRuntimeException());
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
    return carryRates(new Dialog("Delete " + name(user) + "?", QUOTAS), require(request, user))
        .text(
            user.isEmpty()
                ? "Users without a quota of their own become unlimited."
                : "The default quota then applies, if there is one.")
        .command(user.isEmpty() ? "quota delete --default" : new ShellCommand("quota delete", user))
        .destroy("Delete quota");
  }

  public static Response delete(Request request) {
    String user = request.query("user");
    Quota current = require(request, user);
    Quota shown = shown(request);
    set(request, change(user, 0, 0).setExpectedQuota(shown.equals(NONE) ? current : shown));
    return new Response.Redirect(QUOTAS, "Deleted " + name(user) + ".");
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
