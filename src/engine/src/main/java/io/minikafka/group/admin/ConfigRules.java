package io.minikafka.group.admin;

import io.minikafka.group.Checks;
import io.minikafka.group.EventContext;
import io.minikafka.group.Footprint;
import io.minikafka.group.Group;
import io.minikafka.group.config.GroupConfig;
import io.minikafka.group.config.GroupConfigKey;
import io.minikafka.group.result.GroupResult;
import io.minikafka.group.result.GroupResult.Refused;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Changes the configs of a group, which need not exist. */
final class ConfigRules {
  private final EventContext context;

  ConfigRules(EventContext context) {
    this.context = context;
  }

  void on(AdminEvent.AlterConfig alter) {
    String name = alter.group();
    GroupConfig before = context.table.config(name);
    Map<GroupConfigKey, String> values = new HashMap<>(before.overrides());
    values.keySet().removeAll(alter.reset());
    alter.set().forEach((key, value) -> values.put(key, key.canonical(value)));
    if (values.keySet().stream().noneMatch(GroupConfigKey::controlsDeadLetters)) {
      values.remove(GroupConfigKey.DEAD_LETTER_USER);
    }
    if (before.writesUncopiedLetters()
        && !before.withOverrides(values).writesUncopiedLetters()
        && context.table.group(name).filter(Group::isShareGroup).isPresent()) {
      values.put(GroupConfigKey.UNCOPIED_UNTIL_MS, String.valueOf(context.wallMs));
    }
    GroupConfig after = before.withOverrides(values);
    if (Checks.refused(context, alter.ticket(), check(name, before, after))) {
      return;
    }
    if (!alter.validateOnly() && !after.equals(before)) {
      context.writeConfig(name, values);
      context.table.group(name).ifPresent(group -> context.begin(group).configChanged(context));
    }
    context.answer(alter.ticket(), new GroupResult.Configured(after));
  }

  private Optional<Refused> check(String name, GroupConfig before, GroupConfig after) {
    long growth = Footprint.ofConfig(name, after) - Footprint.ofConfig(name, before);
    // Removing configs must work at the limit, even for a group that does not exist.
    return after
        .conflict()
        .flatMap(Checks::invalid)
        .or(() ->
            after.overrides().keySet().stream()
                .filter(GroupConfigKey::needsQueueFormat)
                .sorted()
                .findFirst()
                .flatMap(key -> Checks.queueFormat(context.table, key.key())))
        .or(() -> growth > 0 ? context.capacity.checkMemory(name, growth) : Optional.empty());
  }
}
