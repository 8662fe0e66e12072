package io.minikafka.cli.topic;

import io.minikafka.admin.v1.Topic;
import io.minikafka.admin.v1.TopicServiceListRequest;
import io.minikafka.admin.v1.TopicServiceListResponse;
import io.minikafka.cli.command.AdminCommand;
import io.minikafka.cli.output.Table;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "list",
    description = "List topics.",
    footer = {"", "Examples:", "  minikafka topic list", "  minikafka topic list --output json"})
final class TopicListCommand extends AdminCommand {
  @Option(names = "--internal", description = "Include internal topics.")
  boolean internal;

  @Override
  public Integer call() throws IOException {
    List<Topic> topics = new ArrayList<>();
    String page = "";
    do {
      TopicServiceListRequest request =
          TopicServiceListRequest.newBuilder()
              .setPageSize(1_000)
              .setPageToken(page)
              .setIncludeInternal(internal)
              .build();
      TopicServiceListResponse answer = admin.call(stub -> stub.list(request));
      topics.addAll(answer.getTopicsList());
      page = answer.getNextPageToken();
    } while (!page.isEmpty());
    printList(topics, TopicJson::topic, TopicListCommand::table, "there are no topics yet");
    return 0;
  }

  private static Table table(List<Topic> topics) {
    Table table = new Table("TOPIC", "PARTITIONS", "ID");
    topics.forEach(topic -> table.row(topic.getName(), topic.getPartitionCount(), topic.getId()));
    return table;
  }
}
