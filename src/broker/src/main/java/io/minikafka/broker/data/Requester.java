package io.minikafka.broker.data;

import io.minikafka.broker.api.Reply;
import io.minikafka.caller.Caller;
import io.minikafka.group.GroupEvent;
import io.minikafka.group.result.GroupResult;
import io.minikafka.security.acl.Access;
import io.minikafka.security.quota.Throttle;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongFunction;

/** The client for which records are read: a connection's {@link Session}, or one HTTP request. */
public interface Requester {
  DataPlane data();

  Caller caller();

  /** Runs tasks on the client's thread. */
  Executor peer();

  /**
   * Returns the caller's permissions, on any thread. Do not cache them, because the client can
   * reauthenticate with a token that names other user groups.
   */
  default Access access() {
    return data().security().access(caller());
  }

  default Throttle fetchThrottle() {
    return data().security().quotas().fetch();
  }

  /** Returns how long the quota delays the next fetch. */
  default int fetchDelayMs() {
    return fetchThrottle().delayMs(caller().principal());
  }

  /** Whether reads must wait until the client has taken its earlier responses. */
  default boolean isCongested() {
    return false;
  }

  default void countFetchRead() {}

  /** Sends a request to the coordinator. The reply arrives on any thread. */
  default void ask(LongFunction<GroupEvent> event, Consumer<Reply<GroupResult>> done) {
    data().coordinator().ask(0, event, reply -> done.accept(Reply.of(reply.toResult())));
  }
}
