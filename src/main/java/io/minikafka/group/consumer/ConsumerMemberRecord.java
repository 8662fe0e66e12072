package io.minikafka.group.consumer;

import io.minikafka.codec.BufferSink;
import io.minikafka.group.GroupRecord;
import java.nio.ByteBuffer;

/** A member in the offsets log. */
record ConsumerMemberRecord(GroupRecord.MemberKey key, ConsumerMember value)
    implements GroupRecord.MemberRecord {
  @Override
  public ByteBuffer encode() {
    return BufferSink.encode(ConsumerMemberCodec.CODEC, value);
  }
}
