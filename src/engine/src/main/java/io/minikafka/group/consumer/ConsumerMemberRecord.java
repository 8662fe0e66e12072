package io.minikafka.group.consumer;

import io.minikafka.group.record.GroupRecord;
import java.nio.ByteBuffer;

/** A member in the offsets log. */
record ConsumerMemberRecord(GroupRecord.MemberKey key, ConsumerMember value)
    implements GroupRecord.MemberRecord {
  @Override
  public ByteBuffer encode() {
    return ConsumerMemberCodec.encode(value);
  }

  @Override
  public GroupRecord.Format format() {
    return value.isClassic() ? GroupRecord.Format.KAFKA_4_GROUPS : GroupRecord.Format.KAFKA;
  }
}
