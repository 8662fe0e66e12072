package io.minikafka.group.classic;

import io.minikafka.group.Turn;
import io.minikafka.group.result.GroupResult;

/** A group of another protocol that also serves classic members. It never parks a request. */
public interface ClassicMemberHost {
  GroupResult join(Turn turn, ClassicRequest.Join join);

  GroupResult sync(Turn turn, ClassicRequest.Sync sync);

  GroupResult heartbeat(Turn turn, ClassicRequest.Heartbeat beat);
}
