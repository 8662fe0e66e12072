package io.minikafka.it;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.minikafka.Caller;
import io.minikafka.admin.v1.UserServiceCreateRequest;
import io.minikafka.admin.v1.UserServiceGrpc;
import io.minikafka.security.TestAcls;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;

/** A broker process with security enabled. Every user has the same password. */
final class SecuredBroker implements AutoCloseable {
  final BrokerProcess process;
  private final ManagedChannel channel;
  private final Path password;

  SecuredBroker(Path dir) throws IOException, InterruptedException {
    password = Files.writeString(dir.resolve("password"), TestAcls.PASSWORD);
    process =
        BrokerProcess.startForCommands(
            dir.resolve("data"),
            "-Dminikafka.security.enabled=true",
            "-Dminikafka.security.admin-password-file=" + password);
    channel =
        ManagedChannelBuilder.forAddress("127.0.0.1", process.httpPort()).usePlaintext().build();
  }

  Channel as(String user) {
    return user.equals(Caller.ANONYMOUS) ? channel : as(user, channel);
  }

  static Channel as(String user, Channel channel) {
    Metadata headers = new Metadata();
    headers.put(
        Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER),
        "Basic "
            + Base64.getEncoder().encodeToString((user + ":" + TestAcls.PASSWORD).getBytes(UTF_8)));
    return ClientInterceptors.intercept(
        channel, MetadataUtils.newAttachHeadersInterceptor(headers));
  }

  void createUser(String name) {
    UserServiceGrpc.newBlockingStub(as("admin"))
        .create(
            UserServiceCreateRequest.newBuilder()
                .setName(name)
                .setPassword(TestAcls.PASSWORD)
                .build());
  }

  Launcher.Result run(String user, String line) throws Exception {
    return WarmCommands.run(
        "%s --user %s --password-file %s".formatted(line, user, password).split(" "));
  }

  @Override
  public void close() {
    channel.shutdownNow();
    process.close();
  }
}
