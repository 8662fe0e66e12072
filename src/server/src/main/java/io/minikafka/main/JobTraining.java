package io.minikafka.main;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.regex.Pattern;

/** Sends and works off jobs over HTTP, so that the broker's AOT cache covers every route. */
final class JobTraining {
  private static final String TOPIC = "topics/jobs";
  private static final String QUEUE = "groups/job-training/" + TOPIC;
  private static final Pattern RECEIPT = Pattern.compile("\"receipt\":(\"[^\"]+\")");

  private static final String BATCH =
      """
      {"jobs":[{"value":"é\\n"},{"value":{"a":1}},{"valueBase64":"/w=="},{"value":"%s"},
        {"value":null,"key":"k","headers":[{"key":"h","value":"v"}]}]}\
      """
          .formatted("x".repeat(200_000));

  private final URI base;

  private record Response(String receipt, String body) {}

  private JobTraining(URI base) {
    this.base = base;
  }

  /** The broker must have the empty topic {@code jobs}. */
  static void run(URI broker) throws IOException, InterruptedException, ExecutionException {
    var training = new JobTraining(broker.resolve("/v1/"));
    training.singleJobs();
    training.batches();
  }

  private void singleJobs() throws IOException, InterruptedException, ExecutionException {
    post(QUEUE + "/next?wait=10ms", "");
    for (String action : List.of("renew", "release", "reject", "accept", "return")) {
      var waiting = new FutureTask<>(() -> post(QUEUE + "/next?wait=20s", ""));
      Thread.startVirtualThread(waiting);
      // The request should already wait when the job arrives.
      Thread.sleep(20);
      post(TOPIC + "/records?key=k", "job");
      post("receipts/" + waiting.get().receipt + "/" + action, "error");
    }
  }

  private void batches() throws IOException {
    for (int i = 0; i < 3; i++) {
      post(TOPIC + "/batch", BATCH);
      post(TOPIC + "/batch", BATCH);
      String jobs = post(QUEUE + "/work?max=10&wait=1s", "{}").body;
      Object[] receipts =
          RECEIPT.matcher(jobs.repeat(5)).results().map(at -> at.group(1)).toArray();
      post(
          QUEUE + "/work?max=10",
          """
          {"accept":[%s],"renew":[%s],"return":[%s],
           "release":[{"receipt":%s,"error":"e"}],"reject":[%s]}\
          """
              .formatted(receipts));
      post(QUEUE + "/work?max=0", "{\"accept\":[%s]}".formatted(receipts[1]));
    }
  }

  private Response post(String path, String body) throws IOException {
    var http = (HttpURLConnection) base.resolve(path).toURL().openConnection();
    http.setDoOutput(true);
    http.getOutputStream().write(body.getBytes(UTF_8));
    try (InputStream in = http.getInputStream()) {
      return new Response(
          String.valueOf(http.getHeaderField("Minikafka-Receipt")),
          new String(in.readAllBytes(), UTF_8));
    }
  }
}
