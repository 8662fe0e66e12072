package io.minikafka.cli.group;

import io.minikafka.admin.v1.Partition;
import io.minikafka.admin.v1.PartitionLag;
import io.minikafka.admin.v1.Topic;
import io.minikafka.admin.v1.TopicServiceListRequest;
import io.minikafka.admin.v1.TopicServiceListResponse;
import io.minikafka.cli.command.AdminOption;
import io.minikafka.cli.output.LagCoverage;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Prints a line for each group whose lag excludes partitions that hold records. It describes each
 * topic at most once. One thread.
 */
final class LagNotes {
  /** After this many topics, one listing selects those that are worth describing. */
  static final int FEW_TOPICS = 10;

  /** The broker's topics. */
  interface Topics {
    /** Returns all topics by name, with their usage. */
    Map<String, Topic> list() throws IOException;

    List<Partition> partitions(String topic) throws IOException;
  }

  private final Topics topics;
  private final Map<String, LagCoverage> byGroup = new LinkedHashMap<>();
  private final Map<String, List<Partition>> described = new HashMap<>();
  private @Nullable Map<String, Topic> listed;

  LagNotes(AdminOption admin) {
    this(new BrokerTopics(admin));
  }

  LagNotes(Topics topics) {
    this.topics = topics;
  }

  /** Adds partitions that the broker has reported for a group. */
  void add(String group, List<PartitionLag> reported) {
    reported.forEach(lag -> byGroup.computeIfAbsent(group, _ -> new LagCoverage()).add(lag));
  }

  /** Prints the lines for the groups that were added since the last call. */
  void print(PrintWriter out) {
    try {
      for (var group : byGroup.entrySet()) {
        long excluded = excluded(group.getValue());
        if (excluded > 0) {
          out.println("the lag of %s %s".formatted(group.getKey(), LagCoverage.excludes(excluded)));
        }
      }
    } catch (IOException e) {
      printFailure(e, out);
    }
    byGroup.clear();
  }

  /** The lag has been printed and is valid, so the command does not fail. */
  static void printFailure(IOException failure, PrintWriter out) {
    out.println("cannot check for partitions with no commit: " + failure.getMessage());
  }

  private long excluded(LagCoverage coverage) throws IOException {
    long excluded = 0;
    for (String topic : coverage.topics()) {
      if (mayExclude(coverage, topic)) {
        excluded += coverage.excluded(topic, partitions(topic));
      }
    }
    return excluded;
  }

  private boolean mayExclude(LagCoverage coverage, String topic) throws IOException {
    if (listed == null && described.size() >= FEW_TOPICS) {
      listed = topics.list();
    }
    return listed == null
        || coverage.estimateExcluded(listed.getOrDefault(topic, Topic.getDefaultInstance())) > 0;
  }

  private List<Partition> partitions(String topic) throws IOException {
    List<Partition> partitions = described.get(topic);
    if (partitions == null) {
      partitions = topics.partitions(topic);
      described.put(topic, partitions);
    }
    return partitions;
  }

  private record BrokerTopics(AdminOption admin) implements Topics {
    @Override
    public Map<String, Topic> list() throws IOException {
      Map<String, Topic> all = new HashMap<>();
      var request = TopicServiceListRequest.newBuilder().setPageSize(1_000).setIncludeUsage(true);
      do {
        TopicServiceListResponse page = admin.call(stub -> stub.list(request.build()));
        page.getTopicsList().forEach(topic -> all.put(topic.getName(), topic));
        request.setPageToken(page.getNextPageToken());
      } while (!request.getPageToken().isEmpty());
      return all;
    }

    @Override
    public List<Partition> partitions(String topic) throws IOException {
      return admin.describeTopic(topic).getPartitionsList();
    }
  }
}
