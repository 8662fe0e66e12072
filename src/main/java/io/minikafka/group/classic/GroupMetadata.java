package io.minikafka.group.classic;

import java.util.List;

/**
 * The membership of a classic group at one moment. Immutable.
 *
 * @param protocolType such as "consumer" or "connect"; empty if the group never had a member
 */
public record GroupMetadata(
    ClassicState state, String protocolType, String leader, List<MemberMetadata> members) {
  public static final GroupMetadata EMPTY =
      new GroupMetadata(ClassicState.EMPTY, "", "", List.of());

  public long heapBytes() {
    return 2L * protocolType.length() + members.stream().mapToLong(MemberMetadata::heapBytes).sum();
  }
}
