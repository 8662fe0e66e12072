package io.minikafka.frontend.jobs;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;

/** A worker of the group "workers" on the topic "jobs". */
@NullMarked
final class HttpWorker {
  static final String NEXT = "/v1/groups/workers/topics/jobs/next";

  private final JobServer server;
  private final String[] login;

  HttpWorker(JobServer server, String... login) {
    this.server = server;
    this.login = login;
  }

  CompletableFuture<HttpResponse<String>> next(String wait) {
    return server.send(server.request(NEXT + "?wait=" + wait, login).POST(BodyPublishers.noBody()));
  }

  /** Waits for a job. */
  HttpResponse<String> take() {
    HttpResponse<String> job = next("60s").join();
    assertEquals(200, job.statusCode(), job.body());
    return job;
  }

  /** Returns the status. */
  int settle(HttpResponse<?> job, String action) {
    String path = "/v1/receipts/" + header(job, JobHeaders.RECEIPT) + "/" + action;
    return server.post(path, "", login).statusCode();
  }

  /** Accepts jobs without waiting, until there is none. Returns their {@link #name}s. */
  List<String> drain() {
    List<String> names = new ArrayList<>();
    HttpResponse<String> job = next("0s").join();
    for (; job.statusCode() == 200; job = next("0s").join()) {
      names.add(name(job));
      assertEquals(204, settle(job, "accept"));
    }
    assertEquals(204, job.statusCode(), job.body());
    return names;
  }

  /** VALUE#ATTEMPT. */
  static String name(HttpResponse<String> job) {
    return job.body() + "#" + header(job, JobHeaders.ATTEMPT);
  }

  static String header(HttpResponse<?> response, String name) {
    return response.headers().firstValue(name).orElse("absent");
  }
}
