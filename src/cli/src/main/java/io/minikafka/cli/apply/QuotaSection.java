package io.minikafka.cli.apply;

import io.minikafka.admin.v1.Quota;
import io.minikafka.admin.v1.QuotaServiceListRequest;
import io.minikafka.admin.v1.QuotaServiceSetRequest;
import io.minikafka.cli.command.AdminOption;
import io.minikafka.text.Units;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Byte-rate quotas. */
final class QuotaSection implements Section {
  private final AdminOption admin;
  private final Map<String, YamlValue> names = new HashMap<>();
  private final Map<Quota, YamlValue> declared = new LinkedHashMap<>();

  QuotaSection(AdminOption admin) {
    this.admin = admin;
  }

  @Override
  public void parse(YamlValue item) throws LineException {
    item.allowKeys("user", "default", "produce", "fetch");
    boolean isDefault = item.flag("default");
    String user =
        item.find("user").isPresent() ? item.get("user").text().replaceFirst("^User:", "") : "";
    if (isDefault != user.isEmpty()) {
      throw item.error("a quota needs either 'user: NAME' or 'default: true'");
    }
    Quota quota =
        Quota.newBuilder()
            .setUser(user)
            .setIsDefault(isDefault)
            .setProduceBytesPerSecond(rate(item, "produce"))
            .setFetchBytesPerSecond(rate(item, "fetch"))
            .build();
    if (rates(quota).isEmpty()) {
      throw item.error("a quota needs produce, fetch or both");
    }
    item.addTo(names, name(quota));
    declared.put(quota, item);
  }

  private static long rate(YamlValue item, String key) throws LineException {
    if (item.find(key).isEmpty()) {
      return 0;
    }
    YamlValue value = item.get(key);
    String text = value.quantity();
    return Units.rate(text)
        .orElseThrow(() ->
            value.error("%s is '%s', must be a positive size such as 10MiB".formatted(key, text)));
  }

  @Override
  public void plan(Plan plan) throws IOException {
    Map<String, Quota> existing = new TreeMap<>();
    list().forEach(quota -> existing.put(quota.getUser(), quota));
    for (var entry : declared.entrySet()) {
      Quota quota = entry.getKey();
      Quota current = existing.remove(quota.getUser());
      Step step = step(plan, current == null ? Map.of() : rates(current), quota);
      if (!step.details().isEmpty()) {
        plan.check(entry.getValue(), () -> plan.validateAndAdd(step));
      }
    }
    for (Quota quota :
        plan.toPrune("quotas", "quota", List.copyOf(existing.values()), QuotaSection::name)) {
      Quota unset =
          quota.toBuilder().clearProduceBytesPerSecond().clearFetchBytesPerSecond().build();
      plan.checkPruning(() -> plan.validateAndAdd(step(plan, rates(quota), unset)));
    }
  }

  private Step step(Plan plan, Map<String, String> before, Quota quota) {
    Map<String, String> after = rates(quota);
    List<String> changes = new ArrayList<>();
    for (String key : List.of("produce", "fetch")) {
      String from = before.getOrDefault(key, "unset");
      String to = after.getOrDefault(key, "unset");
      if (!from.equals(to)) {
        changes.add("%s %s -> %s".formatted(key, from, to));
      }
    }
    var request =
        QuotaServiceSetRequest.newBuilder()
            .setUser(quota.getUser())
            .setIsDefault(quota.getIsDefault())
            .setProduceBytesPerSecond(quota.getProduceBytesPerSecond())
            .setFetchBytesPerSecond(quota.getFetchBytesPerSecond());
    Step.Action action =
        before.isEmpty()
            ? Step.Action.CREATE
            : after.isEmpty() ? Step.Action.DELETE : Step.Action.UPDATE;
    return new Step(
        action,
        "quota",
        name(quota),
        changes,
        validate ->
            plan.warn(
                admin
                    .quotas(stub -> stub.set(request.setValidateOnly(validate).build()))
                    .getQuota()
                    .getWarning()));
  }

  @Override
  public List<Map<String, Object>> export(Consumer<String> warnings) throws IOException {
    List<Map<String, Object>> items = new ArrayList<>();
    for (Quota quota : list()) {
      Map<String, Object> item = new LinkedHashMap<>();
      if (quota.getIsDefault()) {
        item.put("default", true);
      } else {
        item.put("user", (quota.getUser().startsWith("User:") ? "User:" : "") + quota.getUser());
      }
      item.putAll(rates(quota));
      items.add(item);
      if (!quota.getWarning().isEmpty()) {
        warnings.accept(quota.getWarning());
      }
    }
    return items;
  }

  private static String name(Quota quota) {
    return quota.getIsDefault() ? "(default)" : quota.getUser();
  }

  /** The rates that are set. */
  private static Map<String, String> rates(Quota quota) {
    Map<String, String> rates = new LinkedHashMap<>();
    rates.put(
        "produce", Configs.withUnit("bytes", Long.toString(quota.getProduceBytesPerSecond())));
    rates.put("fetch", Configs.withUnit("bytes", Long.toString(quota.getFetchBytesPerSecond())));
    rates.values().removeIf("0"::equals);
    return rates;
  }

  private List<Quota> list() throws IOException {
    return admin
        .quotas(stub -> stub.list(QuotaServiceListRequest.getDefaultInstance()))
        .getQuotasList();
  }
}
