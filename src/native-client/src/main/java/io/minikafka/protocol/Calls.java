package io.minikafka.protocol;

import java.util.List;
import java.util.Optional;

/** Lists every supported version of every API. */
public final class Calls {
  public static final List<Call<?, ?>> ALL =
      List.of(
          CreateTopic.V0,
          CreateTopic.V1,
          Metadata.V0,
          Metadata.V1,
          Produce.V0,
          Produce.V1,
          Produce.V2,
          Produce.V3,
          Fetch.V0,
          Fetch.V1,
          Fetch.V2,
          ListOffsets.V0,
          ListOffsets.V1,
          OffsetCommit.V0,
          OffsetCommit.V1,
          OffsetFetch.V0,
          OffsetFetch.V1,
          JoinGroup.V0,
          JoinGroup.V1,
          Heartbeat.V0,
          Heartbeat.V1,
          LeaveGroup.V0,
          LeaveGroup.V1,
          Hello.V1,
          InitProducer.V1,
          Authenticate.V1,
          InferKeyHash.V1);

  private static final Call<?, ?>[][] TABLE = new Call<?, ?>[256][4];

  static {
    ALL.forEach(call -> TABLE[call.api().code()][call.version()] = call);
  }

  private Calls() {}

  /** Returns the call, or empty if the API lacks this version. The version must not be negative. */
  public static Optional<Call<?, ?>> of(Api api, int version) {
    Call<?, ?>[] versions = TABLE[api.code()];
    return version < versions.length ? Optional.ofNullable(versions[version]) : Optional.empty();
  }
}
