package io.minikafka.group.classic;

import static io.minikafka.codec.Codecs.BYTES;
import static io.minikafka.codec.Codecs.STR;
import static io.minikafka.codec.Codecs.U32;
import static io.minikafka.codec.Codecs.U8;
import static io.minikafka.codec.Codecs.list;
import static io.minikafka.codec.Field.field;

import io.minikafka.codec.Bytes;
import io.minikafka.codec.Codec;
import io.minikafka.codec.MalformedException;
import io.minikafka.codec.Messages;
import io.minikafka.group.classic.MemberMetadata.Protocol;
import java.util.List;

/** The encoding of a classic group's membership in the offsets log. */
final class GroupMetadataCodec {
  /** In the order of their stored numbers. */
  private static final List<ClassicState> STATES =
      List.of(
          ClassicState.EMPTY,
          ClassicState.PREPARING_REBALANCE,
          ClassicState.COMPLETING_REBALANCE,
          ClassicState.STABLE);

  /** Copies what it reads, because replay reuses its buffer. */
  private static final Codec<Bytes> COPIED =
      Messages.of((Bytes view) -> Bytes.of(view.toArray()), field("bytes", BYTES, bytes -> bytes));

  private static final Codec<MemberMetadata> MEMBER =
      Messages.of(
          MemberMetadata::new,
          field("id", STR, MemberMetadata::id),
          field("instance", STR, MemberMetadata::instance),
          field("clientId", STR, MemberMetadata::clientId),
          field("host", STR, MemberMetadata::host),
          field("sessionMs", U32, MemberMetadata::sessionMs),
          field("rebalanceMs", U32, MemberMetadata::rebalanceMs),
          field("protocols", list(Protocol.CODEC), MemberMetadata::protocols),
          field("assignment", COPIED, MemberMetadata::assignment));

  static final Codec<GroupMetadata> CODEC =
      Messages.of(
          GroupMetadataCodec::group,
          field("state", U8, group -> STATES.indexOf(group.state())),
          field("protocolType", STR, GroupMetadata::protocolType),
          field("leader", STR, GroupMetadata::leader),
          field("members", list(MEMBER), GroupMetadata::members));

  private GroupMetadataCodec() {}

  private static GroupMetadata group(
      int state, String protocolType, String leader, List<MemberMetadata> members) {
    if (state >= STATES.size()) {
      throw new MalformedException("unknown group state " + state);
    }
    return new GroupMetadata(STATES.get(state), protocolType, leader, members);
  }
}
