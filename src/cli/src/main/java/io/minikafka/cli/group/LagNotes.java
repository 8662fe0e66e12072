package io.minikafka.cli.group;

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
 * Prints a line for each group whose lag excludes partitions that hold records. It lists the topics
 * at most once. One thread.
 */
final class LagNotes {
  private final AdminOption admin;
  private final Map<String, LagCoverage> byGroup = new LinkedHashMap<>();
  private @Nullable Map<String, Topic> topics;

  LagNotes(AdminOption admin) {
    this.admin = admin;
  }

  /** Adds partitions that the broker has reported for a group. */
  void add(String group, List<PartitionLag> reported) {
    reported.forEach(lag -> byGroup.computeIfAbsent(group, _ -> new LagCoverage()).add(lag));
  }

  /** Prints the lines for the groups that were added since the last call. */
  void print(PrintWriter out) {
    try {
      for (var group : byGroup.entrySet()) {
        group
            .getValue()
            .note(topics())
            .ifPresent(note -> out.println("the lag of %s %s".formatted(group.getKey(), note)));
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

  private Map<String, Topic> topics() throws IOException {
    if (topics == null) {
      Map<String, Topic> all = new HashMap<>();
      var request = TopicServiceListRequest.newBuilder().setPageSize(1_000).setIncludeUsage(true);
      do {
        TopicServiceListResponse page = admin.call(stub -> stub.list(request.build()));
        page.getTopicsList().forEach(topic -> all.put(topic.getName(), topic));
        request.setPageToken(page.getNextPageToken());
      } while (!request.getPageToken().isEmpty());
      topics = all;
    }
    return topics;
  }
}
