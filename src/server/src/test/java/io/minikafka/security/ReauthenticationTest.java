package io.minikafka.security;

import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.minikafka.app.EmbeddedBroker;
import io.minikafka.codec.Bytes;
import io.minikafka.frontend.kafka.DataRequests;
import io.minikafka.frontend.kafka.KafkaWire;
import io.minikafka.protocol.Authenticate;
import io.minikafka.protocol.Call;
import io.minikafka.protocol.ErrorCode;
import io.minikafka.protocol.Fetch;
import io.minikafka.protocol.Frames;
import io.minikafka.suite.Extended;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The native protocol can renew a token while other requests of the connection wait. */
@Timeout(60)
@Extended
class ReauthenticationTest {
  @Test
  void aWaitingFetchFollowsTheGroupsOfTheNewToken(@TempDir Path dir) throws Exception {
    Path password = Files.writeString(dir.resolve("password"), TestAcls.PASSWORD);
    try (var issuer = new TestIssuer();
        var broker =
            EmbeddedBroker.start(
                dir.resolve("data"),
                "security.enabled",
                "true",
                "security.admin-password-file",
                password.toString(),
                "security.oauth-jwks-url",
                issuer.url("/jwks"),
                "security.oauth-issuer",
                TestKey.ISSUER,
                "security.oauth-audience",
                TestKey.AUDIENCE);
        var admin = KafkaWire.login(broker.port(), "admin");
        var client = new Socket(InetAddress.getLoopbackAddress(), broker.port())) {
      DataRequests topic = DataRequests.create(broker, "pay", 1);
      TestAcls.set(broker.controls().security(), "allow Group:pay read topic pay");
      authenticate(client, issuer, "pay");
      var partition = new Fetch.PartitionV0("pay", 0, 0, 1024);
      send(client, Fetch.V0, new Fetch.RequestV0(60_000, List.of(partition)));
      broker.awaitGauge("minikafka.parked.fetches", 1);

      authenticate(client, issuer, "other");
      admin.call(topic.produce(1, DataRequests.batch("none", "x")), 13);

      assertEquals(0, receive(client, Fetch.V0).answers().getFirst().records().length());
    }
  }

  private static void authenticate(Socket client, TestIssuer issuer, String group)
      throws IOException {
    byte[] token = TestIssuer.request(issuer.token("ann", Map.of("groups", group))).authBytes();
    send(
        client,
        Authenticate.V1,
        new Authenticate.Request(Authenticate.OAUTHBEARER, Bytes.of(token)));
    receive(client, Authenticate.V1);
  }

  private static <Q> void send(Socket client, Call<Q, ?> call, Q request) throws IOException {
    Channels.newChannel(client.getOutputStream()).write(Frames.request(call, 1, request));
  }

  private static <R> R receive(Socket client, Call<?, R> call) throws IOException {
    ByteBuffer frame = read(client, read(client, Frames.LENGTH_BYTES).getInt());
    assertEquals(1, frame.getInt());
    assertEquals(ErrorCode.NONE.code(), frame.getShort());
    return call.response().read(frame);
  }

  private static ByteBuffer read(Socket client, int bytes) throws IOException {
    return ByteBuffer.wrap(client.getInputStream().readNBytes(bytes)).order(LITTLE_ENDIAN);
  }
}
