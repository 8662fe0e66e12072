package io.minikafka.group.share;

import static io.minikafka.codec.Codecs.STR;
import static io.minikafka.codec.Codecs.list;
import static io.minikafka.codec.Field.field;

import io.minikafka.codec.BufferSink;
import io.minikafka.codec.Codec;
import io.minikafka.codec.Messages;
import io.minikafka.group.record.GroupRecord;
import java.nio.ByteBuffer;

/** A member in the offsets log. */
record ShareMemberRecord(GroupRecord.MemberKey key, ShareMember value)
    implements GroupRecord.MemberRecord {
  static final Codec<ShareMember> CODEC =
      Messages.of(
          ShareMember::new,
          field("member", STR, ShareMember::id),
          field("rack", STR, ShareMember::rack),
          field("clientId", STR, ShareMember::clientId),
          field("host", STR, ShareMember::host),
          field("topics", list(STR), ShareMember::topics));

  @Override
  public ByteBuffer encode() {
    return BufferSink.encode(CODEC, value);
  }
}
