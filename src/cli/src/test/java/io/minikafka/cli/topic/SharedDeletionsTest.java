package io.minikafka.cli.topic;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.minikafka.admin.v1.Topic;
import io.minikafka.admin.v1.TopicServiceDeleteRequest;
import io.minikafka.admin.v1.TopicServiceDeleteResponse;
import io.minikafka.admin.v1.TopicServiceDescribeRequest;
import io.minikafka.admin.v1.TopicServiceDescribeResponse;
import io.minikafka.admin.v1.TopicServiceGrpc;
import io.minikafka.admin.v1.TopicServiceListRequest;
import io.minikafka.admin.v1.TopicServiceListResponse;
import io.minikafka.cli.FakeAdmin;
import io.minikafka.cli.apply.ApplyCommand;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** A broker shares a catalog write among the deletions that wait, so commands send many at once. */
@NullMarked
@Timeout(120)
class SharedDeletionsTest {
  private static final List<String> NAMES =
      IntStream.range(100, 400).mapToObj(i -> "t" + i).toList();

  private final Broker broker = new Broker();
  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();
  private final Path dir;

  SharedDeletionsTest(@TempDir Path dir) {
    this.dir = dir;
  }

  /** Writes its catalog only when 1, 2, 4 and finally 64 deletions wait, or all that are left. */
  private static final class Broker extends TopicServiceGrpc.TopicServiceImplBase {
    private final List<Runnable> waiting = new ArrayList<>();
    private final TreeSet<String> deleted = new TreeSet<>();
    private String refused = "";
    private int writes;

    @Override
    public void list(
        TopicServiceListRequest request, StreamObserver<TopicServiceListResponse> out) {
      var response = TopicServiceListResponse.newBuilder();
      NAMES.forEach(name -> response.addTopicsBuilder().setName(name));
      out.onNext(response.build());
      out.onCompleted();
    }

    @Override
    public void describe(
        TopicServiceDescribeRequest request, StreamObserver<TopicServiceDescribeResponse> out) {
      out.onNext(TopicServiceDescribeResponse.getDefaultInstance());
      out.onCompleted();
    }

    @Override
    public synchronized void delete(
        TopicServiceDeleteRequest request, StreamObserver<TopicServiceDeleteResponse> out) {
      var topic = Topic.newBuilder().setName(request.getName());
      Runnable respond =
          () -> {
            out.onNext(TopicServiceDeleteResponse.newBuilder().setTopic(topic).build());
            out.onCompleted();
          };
      if (request.getValidateOnly()) {
        respond.run();
      } else if (request.getName().equals(refused)) {
        out.onError(Status.NOT_FOUND.withDescription(refused + " is gone").asException());
      } else {
        deleted.add(request.getName());
        waiting.add(respond);
        if (!refused.isEmpty()
            || waiting.size() == Math.min(64, 1 << writes)
            || deleted.size() == NAMES.size()) {
          writes++;
          waiting.forEach(Runnable::run);
          waiting.clear();
        }
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"delete", "apply"})
  void deletionsShareWritesAndAreReportedInOrder(String command) throws IOException {
    assertEquals(0, run(command), err::toString);

    assertEquals(NAMES, reported());
    assertEquals(10, broker.writes);
  }

  @ParameterizedTest
  @ValueSource(strings = {"delete", "apply"})
  void aFailureStopsTheCommandWhichStillReportsEveryDeletion(String command) throws IOException {
    broker.refused = "t200";
    assertEquals(1, run(command));

    assertTrue(err.toString().contains("t200 is gone"), err::toString);
    assertEquals(List.copyOf(broker.deleted), reported());
    assertEquals("t263", broker.deleted.last());
  }

  private int run(String command) throws IOException {
    try (var admin = new FakeAdmin(broker)) {
      List<String> words = new ArrayList<>(List.of("--admin=" + admin.option().address, "--yes"));
      boolean applies = command.equals("apply");
      Path file = Files.writeString(dir.resolve("empty.yaml"), "topics: []");
      words.addAll(applies ? List.of("-f", "" + file, "--prune", "--allow-data-loss") : NAMES);
      words.add("--timeout=20");
      return new CommandLine(applies ? new ApplyCommand() : new TopicDeleteCommand())
          .setCaseInsensitiveEnumValuesAllowed(true)
          .setOut(new PrintWriter(out))
          .setErr(new PrintWriter(err))
          .execute(words.toArray(String[]::new));
    }
  }

  private List<String> reported() {
    return out.toString()
        .lines()
        .filter(line -> line.startsWith("deleted "))
        .map(line -> line.replaceFirst(".* (t\\d+).*", "$1"))
        .toList();
  }
}
