package io.minikafka.bench;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.minikafka.client.ServerAddress;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ByteChannel;
import java.util.Arrays;
import java.util.StringJoiner;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;

/** Speaks just enough HTTP/1.1 for the routes of jobs. */
final class HttpJobClient implements JobClient {
  private static final byte[] NO_BODY = {};

  private final ByteChannel channel;
  private final ServerAddress server;
  private final String topic;
  private final String group;
  private final String authorization;
  private final byte[] response = new byte[16 << 10];
  private final long idPrefix = ThreadLocalRandom.current().nextLong();
  private long ids;

  // The last response.
  private String head = "";
  private int length;

  HttpJobClient(TrialBroker broker, TrialTopic topic, String group) throws IOException {
    this.server = broker.http();
    this.channel = TlsChannel.connect(server, broker.certificate());
    this.topic = topic.name();
    this.group = group;
    this.authorization =
        broker.security().map(user -> "\r\nAuthorization: " + user.basicCredentials()).orElse("");
  }

  @Override
  public void send(byte[] job) throws IOException {
    post("/v1/topics/" + topic + "/records", job);
  }

  /** Sends the job this often in one request, each time with a new ID or without any. */
  void send(String job, int count, boolean withIds) throws IOException {
    if (count == 1) {
      String query = withIds ? "?id=" + nextId() : "";
      post("/v1/topics/" + topic + "/records" + query, job.getBytes(ISO_8859_1));
      return;
    }
    var jobs = new StringJoiner(",", "{\"jobs\":[", "]}");
    for (int i = 0; i < count; i++) {
      String id = withIds ? "\"id\":\"" + nextId() + "\"," : "";
      jobs.add("{" + id + "\"value\":\"" + job + "\"}");
    }
    post("/v1/topics/" + topic + "/batch", jobs.toString().getBytes(ISO_8859_1));
  }

  private String nextId() {
    return new UUID(idPrefix, ids++).toString();
  }

  @Override
  public boolean work(int waitMs, Consumer<ByteBuffer> run) throws IOException {
    String receipt = take(waitMs);
    if (receipt.isEmpty()) {
      return false;
    }
    run.accept(ByteBuffer.wrap(response).slice(head.length(), length - head.length()));
    post("/v1/receipts/" + receipt + "/accept", NO_BODY);
    return true;
  }

  /** Locks a job and returns its receipt, or an empty string if none came within the wait. */
  String take(int waitMs) throws IOException {
    post("/v1/groups/" + group + "/topics/" + topic + "/next?wait=" + waitMs + "ms", NO_BODY);
    return header("Minikafka-Receipt");
  }

  /** The offset of the job that was just taken. */
  long offset() {
    return Long.parseLong(header("Minikafka-Offset"));
  }

  /** The action is accept, release or reject. */
  void settle(String receipt, String action, String error) throws IOException {
    post("/v1/receipts/" + receipt + "/" + action, error.getBytes(ISO_8859_1));
  }

  private void post(String path, byte[] body) throws IOException {
    byte[] start =
        ("POST "
                + path
                + " HTTP/1.1\r\nHost: "
                + server
                + authorization
                + "\r\nContent-Length: "
                + body.length
                + "\r\n\r\n")
            .getBytes(ISO_8859_1);
    byte[] request = Arrays.copyOf(start, start.length + body.length);
    System.arraycopy(body, 0, request, start.length, body.length);
    for (var rest = ByteBuffer.wrap(request); rest.hasRemaining(); ) {
      channel.write(rest);
    }
    receive();
    if (!head.startsWith("HTTP/1.1 20")) {
      throw new IOException(new String(response, 0, length, ISO_8859_1));
    }
  }

  private void receive() throws IOException {
    length = 0;
    do {
      read();
      head = new String(response, 0, length, ISO_8859_1);
    } while (!head.contains("\r\n\r\n"));
    head = head.substring(0, head.indexOf("\r\n\r\n") + 4);
    int bodyBytes = Integer.parseInt("0" + header("content-length"));
    while (length < head.length() + bodyBytes) {
      read();
    }
  }

  private void read() throws IOException {
    int bytes = channel.read(ByteBuffer.wrap(response).position(length));
    if (bytes < 0 || length == response.length) {
      throw new EOFException("the broker closed the connection, or its response is too long");
    }
    length += bytes;
  }

  /** Returns an empty string if the response does not have the header. */
  private String header(String name) {
    for (int at = head.indexOf('\n') + 1; at < head.length(); at = head.indexOf('\n', at) + 1) {
      if (head.regionMatches(true, at, name, 0, name.length())) {
        return head.substring(at + name.length() + 1, head.indexOf('\r', at)).strip();
      }
    }
    return "";
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }
}
