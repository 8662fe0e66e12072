package io.minikafka.frontend.grpc;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.minikafka.result.Refusal;
import io.minikafka.result.Refusal.FieldError;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Checks the fields that identify the target of a request, so that an empty one is reported as a
 * missing field instead of as "not found". The broker does all other validation. Stateless.
 */
final class RequiredFields {
  /** By request type, the fields that the broker uses for lookups. */
  private static final Map<String, List<String>> BY_REQUEST =
      Map.ofEntries(
          Map.entry("BrokerServiceCloseConnectionRequest", List.of("id")),
          Map.entry("ClusterServiceDecommissionRequest", List.of("address")),
          Map.entry("ClusterServiceDeleteRequest", List.of("cluster_id")),
          Map.entry("GroupServiceDescribeRequest", List.of("group")),
          Map.entry("GroupServiceDescribeConfigRequest", List.of("group")),
          Map.entry("GroupServiceUpdateConfigRequest", List.of("group")),
          Map.entry("GroupServiceListDeadLettersRequest", List.of("group")),
          Map.entry("GroupServiceRedriveDeadLettersRequest", List.of("group")),
          Map.entry("GroupServiceDeleteRequest", List.of("group")),
          Map.entry("GroupServiceDeleteOffsetsRequest", List.of("group")),
          Map.entry("GroupServiceApplyOffsetResetRequest", List.of("token")),
          Map.entry("GroupServiceUndoOffsetResetRequest", List.of("group")),
          Map.entry("LogServiceListSegmentsRequest", List.of("topic")),
          Map.entry("LogServiceRepairPartitionRequest", List.of("topic")),
          Map.entry("LogServiceTailRequest", List.of("topic")),
          Map.entry("LogServiceAppendRequest", List.of("topic")),
          Map.entry("RecordServiceSearchRequest", List.of("topic")),
          Map.entry("RecordServiceReadRequest", List.of("topic")),
          Map.entry("RecordServiceProduceRequest", List.of("topic")),
          Map.entry("RecordServiceResendRequest", List.of("topic")),
          Map.entry("SchemaServiceDescribeRequest", List.of("subject")),
          Map.entry("SchemaServiceVerifyRequest", List.of("subject")),
          Map.entry("SchemaServiceRegisterRequest", List.of("subject")),
          Map.entry("SchemaServiceDeleteRequest", List.of("subject")),
          Map.entry("SchemaServiceEncodeRequest", List.of("topic")),
          Map.entry("TransactionServiceDescribeRequest", List.of("transactional_id")),
          Map.entry("TransactionServiceAbortRequest", List.of("transactional_id")),
          Map.entry("TopicServiceDescribeRequest", List.of("name")),
          Map.entry("TopicServiceDeleteRequest", List.of("name")),
          Map.entry("TopicServiceRestoreRequest", List.of("name")),
          Map.entry("TopicServiceUpdateConfigRequest", List.of("name")),
          Map.entry("TopicServiceAddPartitionsRequest", List.of("name")),
          Map.entry("TopicServiceDeleteRecordsRequest", List.of("name")));

  private RequiredFields() {}

  /** Names what is missing; empty if nothing is. */
  static Optional<Refusal> missing(Message request) {
    Descriptor type = request.getDescriptorForType();
    List<FieldError> missing =
        BY_REQUEST.getOrDefault(type.getName(), List.of()).stream()
            .map(name -> Objects.requireNonNull(type.findFieldByName(name), name))
            .filter(field -> request.getField(field).equals(field.getDefaultValue()))
            .map(RequiredFields::missing)
            .toList();
    return missing.isEmpty() ? Optional.empty() : Optional.of(Refusal.invalid(missing));
  }

  private static FieldError missing(FieldDescriptor field) {
    return new FieldError(field.getName(), field.getName() + " is missing");
  }
}
