package io.minikafka.it.smallpod;

import static io.minikafka.it.smallpod.SecureSetup.USER;
import static io.minikafka.security.TestAcls.PASSWORD;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.grpc.ChannelCredentials;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.TlsChannelCredentials;
import io.grpc.stub.MetadataUtils;
import io.minikafka.client.ClientSettings;
import io.minikafka.client.Credentials;
import io.minikafka.client.ServerAddress;
import io.minikafka.client.Tls;
import io.minikafka.frontend.kafka.KafkaWire;
import io.minikafka.security.TestAcls;
import java.io.IOException;
import java.net.CookieManager;
import java.net.InetAddress;
import java.net.Socket;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.security.scram.ScramLoginModule;

/**
 * Connects each kind of client to a broker on loopback. With a CA file, clients use TLS and log in
 * as the user of {@link SecureSetup}.
 */
record Endpoints(int port, int httpPort, Optional<Path> caFile) {
  private static final String HOST = "127.0.0.1";
  private static final String JAAS =
      "%s required username=\"%s\" password=\"%s\";"
          .formatted(ScramLoginModule.class.getName(), USER, PASSWORD);

  boolean isSecure() {
    return caFile.isPresent();
  }

  Map<String, Object> kafkaConfig() {
    Map<String, Object> config = new HashMap<>(Map.of("bootstrap.servers", HOST + ":" + port));
    caFile.ifPresent(file ->
        config.putAll(
            Map.of(
                "security.protocol",
                "SASL_SSL",
                "sasl.mechanism",
                "SCRAM-SHA-256",
                "sasl.jaas.config",
                JAAS,
                "ssl.truststore.type",
                "PEM",
                "ssl.truststore.location",
                file.toString())));
    return config;
  }

  KafkaWire wire() throws IOException {
    var wire = new KafkaWire(socket(port));
    if (isSecure()) {
      wire.call(new SaslHandshakeRequestData().setMechanism("PLAIN"), 1);
      var login = new SaslAuthenticateRequestData().setAuthBytes(TestAcls.plainToken(USER));
      SaslAuthenticateResponseData response = wire.call(login, 2);
      assertEquals(0, response.errorCode(), response::errorMessage);
    }
    return wire;
  }

  ClientSettings nativeClient() {
    var settings = ClientSettings.builder(new ServerAddress(HOST, port));
    caFile.ifPresent(
        file -> settings.tls(Tls.trusting(file)).credentials(Credentials.of(USER, PASSWORD)));
    return settings.build();
  }

  ManagedChannel grpc(String user) throws IOException {
    ChannelCredentials credentials =
        caFile.isPresent()
            ? TlsChannelCredentials.newBuilder().trustManager(caFile.get().toFile()).build()
            : InsecureChannelCredentials.create();
    var headers = new Metadata();
    authorization(user)
        .ifPresent(value ->
            headers.put(Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), value));
    return Grpc.newChannelBuilderForAddress(HOST, httpPort, credentials)
        .intercept(MetadataUtils.newAttachHeadersInterceptor(headers))
        .build();
  }

  /** The value of the HTTP header, if the broker needs one. */
  Optional<String> authorization(String user) {
    byte[] login = (user + ":" + PASSWORD).getBytes(UTF_8);
    return caFile.map(_ -> "Basic " + Base64.getEncoder().encodeToString(login));
  }

  String httpUrl() {
    return (caFile.isPresent() ? "https://" : "http://") + HOST + ":" + httpPort;
  }

  HttpClient httpClient() throws IOException {
    var client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1);
    if (caFile.isPresent()) {
      client.sslContext(Tls.trusting(caFile.get()).context()).cookieHandler(new CookieManager());
    }
    return client.build();
  }

  Socket socket(int to) throws IOException {
    return caFile.isPresent()
        ? Tls.trusting(caFile.get()).context().getSocketFactory().createSocket(HOST, to)
        : new Socket(InetAddress.getLoopbackAddress(), to);
  }
}
