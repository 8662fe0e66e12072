package io.minikafka.coordinator;

import io.minikafka.group.result.GroupResult;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;

/** What comes of asking the coordinator. Immutable. */
public sealed interface GroupReply {
  /** The rules answered, and all they based it on is on stable storage. */
  record Answered(GroupResult result) implements GroupReply {}

  /** The request failed, or its outcome is unknown. */
  record Failed(Refusal refusal) implements GroupReply, Refusal.Carrier {
    public Failed(BrokerError error, String message) {
      this(Refusal.of(error, message));
    }
  }

  /** Treats a failure of the coordinator and a refusal by the rules alike. */
  default Result<GroupResult> toResult() {
    return switch (this) {
      case Failed(Refusal why) -> Result.refused(why);
      case Answered(GroupResult.Refused(Refusal why)) -> Result.refused(why);
      case Answered(GroupResult result) -> Result.done(result);
    };
  }
}
