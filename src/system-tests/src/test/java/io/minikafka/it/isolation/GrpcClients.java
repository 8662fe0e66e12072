package io.minikafka.it.isolation;

import static io.minikafka.it.isolation.SmallSecureBroker.BACKLOG;
import static io.minikafka.it.isolation.SmallSecureBroker.FAULTY;
import static io.minikafka.it.isolation.SmallSecureBroker.HEALTHY;
import static io.minikafka.it.isolation.SmallSecureBroker.HOST;
import static io.minikafka.it.isolation.SmallSecureBroker.LARGE;
import static io.minikafka.it.isolation.SmallSecureBroker.UPLOADS;
import static io.minikafka.security.TestAcls.PASSWORD;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import com.google.common.collect.Iterators;
import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.TlsChannelCredentials;
import io.grpc.stub.MetadataUtils;
import io.minikafka.admin.v1.AppendRecord;
import io.minikafka.admin.v1.LogServiceGrpc;
import io.minikafka.admin.v1.LogServiceTailRequest;
import io.minikafka.admin.v1.RecordServiceGrpc;
import io.minikafka.admin.v1.RecordServiceProduceRequest;
import io.minikafka.admin.v1.RecordServiceReadRequest;
import io.minikafka.admin.v1.TopicServiceGrpc;
import io.minikafka.admin.v1.TopicServiceListRequest;
import java.io.IOException;
import java.io.PipedInputStream;
import java.io.PipedOutputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;

/** The faulty clients have a connection each, unless the mistake needs none. */
final class GrpcClients implements FrontEnd {
  private static final String TOPIC = "grpc";

  /** More than the streams of all clients. */
  private static final int STREAMS = 200;

  private final SmallSecureBroker broker;

  GrpcClients(SmallSecureBroker broker) {
    this.broker = broker;
  }

  @Override
  public String mainPackage() {
    return "frontend.grpc";
  }

  /** Appends a record, and reads the newest in a streaming call. */
  @Override
  public Application connect() throws IOException {
    ManagedChannel channel = open(HEALTHY, PASSWORD);
    return new Application(
        () -> {
          RecordServiceGrpc.newBlockingStub(channel).produce(produce(TOPIC, 1_000));
          var newest = LogServiceTailRequest.newBuilder().setTopic(TOPIC).setNewest(1);
          assertNotEquals(
              0, Iterators.size(LogServiceGrpc.newBlockingStub(channel).tail(newest.build())));
        },
        channel::shutdownNow);
  }

  @Override
  public Optional<Crowd> misbehave(Misbehaviour mistake) {
    return switch (mistake) {
      case WRONG_PASSWORD -> Crowd.of(SocketClients.MANY, this::useWrongPassword);
      case SLOW_SENDERS -> Crowd.of(SocketClients.SLOW, this::sendSlowly);
      case SLOW_READERS -> Crowd.of(SocketClients.SLOW, this::readSlowly);
      case IDLE_WAITS -> Crowd.of(SocketClients.SLOW, this::followQuietTopic);
      case LEAKED_CONNECTIONS -> Crowd.of(SocketClients.LEAKED, this::leak);
      // No call hands out work.
      case UNACKNOWLEDGED_WORK -> Optional.empty();
    };
  }

  private void useWrongPassword(Crowd.Client client) throws IOException {
    ManagedChannel channel = open(client, "outdated");
    client.settle();
    while (statusOfCall(channel) == Status.Code.UNAUTHENTICATED) {
      client.confirm();
    }
  }

  /** A gRPC library sends only whole messages, so this frames one itself. */
  private void sendSlowly(Crowd.Client client) throws Exception {
    byte[] message = produce(UPLOADS, 200_000).toByteArray();
    byte[] framed =
        ByteBuffer.allocate(5 + message.length)
            .put((byte) 0)
            .putInt(message.length)
            .put(message)
            .array();
    HttpClient http = broker.httpClient().version(HttpClient.Version.HTTP_2).build();
    client.own(http::shutdownNow);
    var body = client.own(new PipedOutputStream());
    var pipe = new PipedInputStream(body, framed.length);
    String method = RecordServiceGrpc.getProduceMethod().getFullMethodName();
    var request =
        HttpRequest.newBuilder(URI.create(broker.url() + "/" + method))
            .header("content-type", "application/grpc")
            .header("authorization", SmallSecureBroker.basic(FAULTY, PASSWORD))
            .POST(HttpRequest.BodyPublishers.ofInputStream(() -> pipe));
    var response = http.sendAsync(request.build(), HttpResponse.BodyHandlers.ofByteArray());
    client.trickle(framed, body);
    body.close();
    // The response to a refused call has no message.
    if (response.handle((done, _) -> done != null && done.body().length > 0).get()) {
      client.confirm();
    }
  }

  private void readSlowly(Crowd.Client client) throws Exception {
    var large = RecordServiceReadRequest.newBuilder().setTopic(LARGE).build();
    ManagedChannel channel = open(client, PASSWORD);
    for (int i = 0; i < STREAMS / SocketClients.SLOW; i++) {
      stream(client, channel, RecordServiceGrpc.getReadMethod(), large);
    }
    client.hang();
  }

  private void followQuietTopic(Crowd.Client client) throws Exception {
    var follow =
        LogServiceTailRequest.newBuilder().setTopic(BACKLOG).setNewest(1).setFollow(true).build();
    ManagedChannel channel = open(client, PASSWORD);
    for (int i = 0; i < STREAMS / SocketClients.SLOW; i++) {
      stream(client, channel, LogServiceGrpc.getTailMethod(), follow);
    }
    client.hang();
  }

  /** Starts a call that reads no message, and waits until the broker accepts or refuses it. */
  private static <Q, A> void stream(
      Crowd.Client client, ManagedChannel channel, MethodDescriptor<Q, A> method, Q request)
      throws InterruptedException {
    var answered = new CountDownLatch(1);
    ClientCall<Q, A> call = channel.newCall(method, CallOptions.DEFAULT);
    call.start(
        new ClientCall.Listener<>() {
          @Override
          public void onHeaders(Metadata headers) {
            client.confirm();
            answered.countDown();
          }

          @Override
          public void onClose(Status status, Metadata trailers) {
            answered.countDown();
          }
        },
        new Metadata());
    call.sendMessage(request);
    call.halfClose();
    answered.await();
  }

  private void leak(Crowd.Client client) throws Exception {
    if (statusOfCall(open(client, PASSWORD)) == Status.Code.OK) {
      client.confirm();
    }
    client.hang();
  }

  private static Status.Code statusOfCall(ManagedChannel channel) {
    try {
      TopicServiceGrpc.newBlockingStub(channel).list(TopicServiceListRequest.getDefaultInstance());
      return Status.Code.OK;
    } catch (StatusRuntimeException e) {
      return e.getStatus().getCode();
    }
  }

  private static RecordServiceProduceRequest produce(String topic, int bytes) {
    var record = AppendRecord.newBuilder().setValue(ByteString.copyFrom(new byte[bytes]));
    return RecordServiceProduceRequest.newBuilder().setTopic(topic).setRecord(record).build();
  }

  private ManagedChannel open(Crowd.Client client, String password) throws IOException {
    ManagedChannel channel = open(FAULTY, password);
    client.own(channel::shutdownNow);
    return channel;
  }

  private ManagedChannel open(String user, String password) throws IOException {
    var headers = new Metadata();
    headers.put(
        Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER),
        SmallSecureBroker.basic(user, password));
    var trust = TlsChannelCredentials.newBuilder().trustManager(broker.caFile.toFile());
    return Grpc.newChannelBuilderForAddress(HOST, broker.httpPort(), trust.build())
        .intercept(MetadataUtils.newAttachHeadersInterceptor(headers))
        .build();
  }
}
