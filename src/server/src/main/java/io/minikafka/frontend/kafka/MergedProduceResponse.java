package io.minikafka.frontend.kafka;

import java.util.List;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.message.ProduceResponseData.TopicProduceResponse;

/** Joins the responses to the parts of an {@link OversizedProduce}. Event loop only. */
final class MergedProduceResponse {
  private final ProduceResponseData merged = new ProduceResponseData();
  private boolean hasRecordErrors;

  /** Adds the response to the next part, and returns the response to all parts so far. */
  ProduceResponseData add(ProduceResponseData part) {
    // Each part may list as many invalid records as a whole response.
    boolean dropRecordErrors = hasRecordErrors;
    for (TopicProduceResponse topic : part.responses()) {
      TopicProduceResponse into = merged.responses().find(topic.name(), topic.topicId());
      if (into == null) {
        into = new TopicProduceResponse().setName(topic.name()).setTopicId(topic.topicId());
        merged.responses().add(into);
      }
      for (PartitionProduceResponse partition : topic.partitionResponses()) {
        hasRecordErrors |= !partition.recordErrors().isEmpty();
        into.partitionResponses()
            .add(dropRecordErrors ? partition.setRecordErrors(List.of()) : partition);
      }
    }
    return merged.setThrottleTimeMs(part.throttleTimeMs());
  }
}
