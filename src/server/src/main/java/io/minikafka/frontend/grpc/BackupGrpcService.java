package io.minikafka.frontend.grpc;

import com.google.protobuf.UnsafeByteOperations;
import io.minikafka.admin.v1.BackupProblem;
import io.minikafka.admin.v1.BackupService;
import io.minikafka.admin.v1.BackupServiceCreateRequest;
import io.minikafka.admin.v1.BackupServiceCreateResponse;
import io.minikafka.directory.Backup;
import io.minikafka.frontend.grpc.call.Calls;
import io.minikafka.frontend.http.BrokerAccess;
import io.quarkus.grpc.GrpcService;
import io.smallrye.mutiny.Multi;

/** Implements {@code minikafka.admin.v1.BackupService}. Calls start on event loops. */
@GrpcService
public class BackupGrpcService implements BackupService {
  private final Calls calls;

  BackupGrpcService(BrokerAccess broker) {
    this.calls = new Calls("BackupService", broker);
  }

  @Override
  public Multi<BackupServiceCreateResponse> create(BackupServiceCreateRequest request) {
    return calls.stream(
        (controls, caller) -> controls.logs().backup(caller), BackupGrpcService::response);
  }

  private static BackupServiceCreateResponse response(Backup.Chunk chunk) {
    var response =
        BackupServiceCreateResponse.newBuilder()
            .setData(UnsafeByteOperations.unsafeWrap(chunk.data()))
            .setTotalBytes(chunk.manifest().bytes())
            .setTopicCount(chunk.manifest().topics())
            .setPartitionCount(chunk.manifest().partitions());
    for (Backup.Problem problem : chunk.problems()) {
      response.addProblems(
          BackupProblem.newBuilder()
              .setTopic(problem.topic())
              .setPartition(problem.partition())
              .setMessage(problem.message()));
    }
    return response.build();
  }
}
