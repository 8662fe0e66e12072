package io.minikafka.it.jobs;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongFunction;

/** Runs the jobs of a topic with one partition through the route {@code work}, 500 at a time. */
public final class BatchWorker {
  private static final ObjectMapper JSON = new ObjectMapper();

  /** Posts a JSON body, and returns that of the response. */
  public interface Http {
    String post(String path, String body) throws Exception;
  }

  private BatchWorker() {}

  /**
   * Returns the offsets of this many deliveries. It fails if it gets no job for 30 s.
   *
   * @param queue the name of the group and of its topic
   * @param action returns "accept", "release" or "reject" for an offset
   */
  public static List<Long> run(Http http, String queue, int deliveries, LongFunction<String> action)
      throws Exception {
    return run(http, queue, queue, deliveries, action);
  }

  static List<Long> run(
      Http http, String group, String topic, int deliveries, LongFunction<String> action)
      throws Exception {
    List<Long> offsets = new ArrayList<>();
    ObjectNode receipts = JSON.createObjectNode();
    while (offsets.size() < deliveries || !receipts.isEmpty()) {
      int max = Math.min(500, deliveries - offsets.size());
      String path = "/v1/groups/%s/topics/%s/work?wait=30s&max=%d".formatted(group, topic, max);
      JsonNode response = JSON.readTree(http.post(path, receipts.toString()));
      assertEquals("[]", response.path("gone").toString(), response::toString);
      if (receipts.isEmpty() && response.get("jobs").isEmpty()) {
        throw new AssertionError("the queue stopped after " + offsets.size() + " jobs");
      }
      receipts = JSON.createObjectNode();
      for (JsonNode job : response.get("jobs")) {
        offsets.add(job.get("offset").asLong());
        String name = action.apply(offsets.getLast());
        if (name.equals("accept")) {
          receipts.withArray(name).add(job.get("receipt"));
        } else {
          receipts.withArray(name).addObject().set("receipt", job.get("receipt"));
        }
      }
    }
    return offsets;
  }
}
