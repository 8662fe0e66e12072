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
}
