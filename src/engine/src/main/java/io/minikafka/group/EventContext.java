package io.minikafka.group;

import io.minikafka.group.config.GroupConfigKey;
import io.minikafka.group.record.GroupRecord;
import io.minikafka.group.result.Answer;
import io.minikafka.group.result.GroupNews;
import io.minikafka.group.result.GroupResult;
import io.minikafka.group.result.Step;
import io.minikafka.result.BrokerError;
import io.minikafka.transaction.PartitionTask;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Holds the time of one event, and collects the records, responses and notifications that it
 * produces.
 *
 * <p>The state machines change persistent state only by writing a record.
 */
public final class EventContext {
  public final GroupTable table;
  public final long nowMs;
  public final long wallMs;
  public final Capacity capacity;

  /** The memory use and the number of groups before the event. */
  final long bytesBefore;

  final int groupsBefore;
  final List<PartitionTask> tasks = new ArrayList<>();

  /** The groups on which {@code finish} is called after the event has been handled. */
  private final Set<Group> begun = new LinkedHashSet<>();

  /** The latest record of each key, ordered by the key's last write. */
  private final Map<GroupRecord.Key, GroupRecord> records = new LinkedHashMap<>();

  private final List<Answer> answers = new ArrayList<>();
  private final List<GroupNews> news = new ArrayList<>();

  EventContext(GroupTable table, long nowMs, long wallMs) {
    this(table, nowMs, wallMs, wallMs);
  }

  EventContext(GroupTable table, long nowMs, long wallMs, long expiryMs) {
    this.table = table;
    this.nowMs = nowMs;
    this.wallMs = wallMs;
    this.capacity = new Capacity(table, expiryMs);
    this.bytesBefore = table.bytes();
    this.groupsBefore = table.groups.size();
  }

  /** Registers {@code group}, so that its {@code finish} method runs at the end of the event. */
  public <G extends Group> G begin(G group) {
    begun.add(group);
    return group;
  }

  Set<Group> begun() {
    return begun;
  }

  public void write(GroupRecord record) {
    table.apply(record);
    records.remove(record.key());
    records.put(record.key(), record);
  }

  /** Replaces all configs that are set for the group. */
  public void writeConfig(String group, Map<GroupConfigKey, String> values) {
    var key = new GroupRecord.ConfigKey(group);
    write(values.isEmpty() ? new GroupRecord.Tombstone(key) : new GroupRecord.Config(key, values));
  }

  public boolean hasWritten() {
    return !records.isEmpty();
  }

  public void delete(GroupRecord.Key key) {
    write(new GroupRecord.Tombstone(key));
  }

  public void answer(long ticket, GroupResult result) {
    answers.add(new Answer(ticket, result));
  }

  public void refuse(long ticket, BrokerError error, String message) {
    answer(ticket, new GroupResult.Refused(error, message));
  }

  public void tell(GroupNews what) {
    news.add(what);
  }

  Step done() {
    return new Step(
        List.copyOf(records.values()),
        List.copyOf(answers),
        List.copyOf(news),
        Math.min(table.deadlines.nextMs(), table.transactions.nextDeadlineMs()),
        List.copyOf(tasks));
  }
}
