package io.minikafka.cli.output;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.minikafka.admin.v1.StorageNode;
import io.minikafka.admin.v1.StorageNodeState;
import org.junit.jupiter.api.Test;

class MessageJsonTest {
  @Test
  void keepsZerosAndOmitsAbsentFields() {
    var node =
        StorageNode.newBuilder()
            .setState(StorageNodeState.STORAGE_NODE_STATE_READ_ONLY)
            .setFreeBytes(0);
    node.getUnderReplicatedBuilder().setSizeBytes(7);
    assertEquals(
        "{'state':'read-only','zookeeper':false,'freeBytes':0,'underReplicated':{'ledgerCount':0,'sizeBytes':7}}",
        JsonObject.of(node.build()).toString().replace('"', '\''));
  }
}
