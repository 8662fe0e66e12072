package io.minikafka.cli.group;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.IntNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import io.minikafka.admin.v1.CommittedPartition;
import io.minikafka.admin.v1.PartitionLag;
import io.minikafka.admin.v1.PartitionReset;
import java.util.List;
import java.util.Map;

/**
 * Restores the zeros that protobuf's JSON omits from a GroupService response. Only objects with
 * exactly its shape qualify, so a partition that was forgotten in a typed file is still an error.
 */
final class GrpcJson {
  private GrpcJson() {}

  static void addZeros(JsonNode response) {
    JsonNode partitions = response.path("partitions");
    if (holds(partitions, PartitionReset.getDescriptor())
        || holds(partitions, PartitionLag.getDescriptor())) {
      addZeros(partitions, "partition");
    }
    JsonNode offsets = response.path("offsets");
    if (holds(offsets, CommittedPartition.getDescriptor())) {
      addZeros(offsets, "partition");
      addZeros(offsets, "offset");
    }
  }

  private static void addZeros(JsonNode objects, String field) {
    objects.forEach(object -> ((ObjectNode) object).putIfAbsent(field, IntNode.valueOf(0)));
  }

  private static boolean holds(JsonNode array, Descriptor type) {
    return array.isArray()
        && array
            .valueStream()
            .allMatch(object ->
                object.has("topic")
                    && object.properties().stream().allMatch(field -> isField(type, field)));
  }

  /** A field has its declared or its camel-case name, and a 64-bit number is a string. */
  private static boolean isField(Descriptor type, Map.Entry<String, JsonNode> json) {
    return type.getFields().stream()
        .filter(field -> List.of(field.getName(), field.getJsonName()).contains(json.getKey()))
        .anyMatch(
            field -> field.getType() != FieldDescriptor.Type.INT64 || json.getValue().isTextual());
  }
}
