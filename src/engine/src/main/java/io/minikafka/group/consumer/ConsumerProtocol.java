package io.minikafka.group.consumer;

import io.minikafka.group.Group;
import io.minikafka.group.GroupProtocol;
import io.minikafka.group.GroupTable;
import io.minikafka.group.Groups;
import io.minikafka.group.codec.GroupRecordCodec;
import io.minikafka.group.record.GroupRecord;
import java.nio.ByteBuffer;
import java.util.Optional;

/** Kafka's consumer group protocol (KIP-848). Each member has its own record. */
public enum ConsumerProtocol implements GroupProtocol {
  INSTANCE;

  static final int KIND = 2;
  static final int MEMBER_KEY_TYPE = 6;

  /** Empty unless there is a KIP-848 group of that name. */
  public static Optional<ConsumerGroupView> describe(Groups groups, String group) {
    return groups.find(group, ConsumerGroup.class).map(ConsumerGroup::view);
  }

  @Override
  public int kind() {
    return KIND;
  }

  @Override
  public Group newGroup(GroupTable table, String name) {
    return new ConsumerGroup(table, name);
  }

  @Override
  public boolean hasMemberKeyType(int type) {
    return type == MEMBER_KEY_TYPE;
  }

  @Override
  public GroupRecord.MemberRecord readMember(GroupRecord.MemberKey key, ByteBuffer in) {
    ConsumerMember value = ConsumerMemberCodec.decode(in);
    GroupRecordCodec.check(value, value.id().equals(key.member()), "member");
    GroupRecordCodec.check(value, value.client().sessionMs() > 0, "sessionMs");
    return new ConsumerMemberRecord(key, value);
  }
}
