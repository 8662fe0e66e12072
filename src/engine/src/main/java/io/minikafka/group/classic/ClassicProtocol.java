package io.minikafka.group.classic;

import io.minikafka.group.Group;
import io.minikafka.group.GroupProtocol;
import io.minikafka.group.GroupTable;
import io.minikafka.group.Groups;
import io.minikafka.group.record.GroupRecord;
import java.nio.ByteBuffer;
import java.util.Optional;

/** Kafka's classic group protocol. The members are stored in the group record. */
public enum ClassicProtocol implements GroupProtocol {
  INSTANCE;

  /** The current membership; empty unless there is a classic group of that name. */
  public static Optional<GroupMetadata> describe(Groups groups, String group) {
    return groups.find(group, ClassicGroup.class).map(found -> found.membership.metadata());
  }

  public static GroupRecord.Group groupRecord(
      String name, long generation, String protocol, long emptySinceMs, GroupMetadata metadata) {
    return new GroupRecord.Group(
        new GroupRecord.GroupKey(name),
        INSTANCE.kind(),
        generation,
        protocol,
        emptySinceMs,
        Optional.of(metadata));
  }

  @Override
  public int kind() {
    return GroupRecord.Group.CLASSIC;
  }

  @Override
  public Group newGroup(GroupTable table, String name) {
    return new ClassicGroup(table, name);
  }

  @Override
  public Optional<GroupRecord.ProtocolState> emptyState() {
    return Optional.of(GroupMetadata.EMPTY);
  }

  @Override
  public Optional<GroupRecord.ProtocolState> readState(ByteBuffer in) {
    return Optional.of(GroupMetadataCodec.CODEC.read(in));
  }
}
