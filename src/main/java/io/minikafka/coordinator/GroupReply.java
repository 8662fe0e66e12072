package io.minikafka.coordinator;

import io.minikafka.group.GroupResult;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Result;

/** What comes of asking the coordinator. Immutable. */
public sealed interface GroupReply {
  /** The rules answered, and all they based it on is on stable storage. */
  record Answered(GroupResult result) implements GroupReply {}

  /**
   * It was not carried out, or nobody knows whether it was.
   *
   * @param message one sentence for people
   */
  record Failed(BrokerError error, String message) implements GroupReply {}

  /** Treats a failure of the coordinator and a refusal by the rules alike. */
  default Result<GroupResult> toResult() {
    return switch (this) {
      case Failed(var error, String message) -> Result.refused(error, message);
      case Answered(GroupResult.Refused(var error, String message)) ->
          Result.refused(error, message);
      case Answered(GroupResult result) -> Result.done(result);
    };
  }
}
