package io.minikafka.coordinator;

import io.minikafka.group.GroupProtocol;
import io.minikafka.group.classic.ClassicProtocol;
import io.minikafka.group.consumer.ConsumerProtocol;
import io.minikafka.group.nativeprotocol.NativeGroupProtocol;
import io.minikafka.group.share.ShareProtocol;
import java.util.List;

/** The group protocols that the coordinator runs. A new protocol is registered here. */
public final class GroupProtocols {
  public static final List<GroupProtocol> ALL =
      List.of(
          NativeGroupProtocol.INSTANCE,
          ClassicProtocol.INSTANCE,
          ConsumerProtocol.INSTANCE,
          ShareProtocol.INSTANCE);

  private GroupProtocols() {}
}
