package io.minikafka.group.classic;

import io.minikafka.codec.Sink;
import io.minikafka.group.record.GroupRecord;
import java.util.List;

/**
 * The membership of a classic group at one moment. Immutable.
 *
 * @param protocolType such as "consumer" or "connect"; empty if the group never had a member
 */
public record GroupMetadata(
    ClassicState state, String protocolType, String leader, List<MemberMetadata> members)
    implements GroupRecord.ProtocolState {
  public static final GroupMetadata EMPTY =
      new GroupMetadata(ClassicState.EMPTY, "", "", List.of());

  @Override
  public void write(Sink out) {
    GroupMetadataCodec.CODEC.write(this, out);
  }

  @Override
  public long heapBytes() {
    return 2L * protocolType.length() + members.stream().mapToLong(MemberMetadata::heapBytes).sum();
  }
}
