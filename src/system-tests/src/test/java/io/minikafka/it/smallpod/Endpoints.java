package io.minikafka.it.smallpod;

import io.grpc.ChannelCredentials;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.TlsChannelCredentials;
import io.minikafka.client.ClientSettings;
import io.minikafka.client.ServerAddress;
import io.minikafka.client.Tls;
import io.minikafka.frontend.kafka.KafkaWire;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Connects each kind of client to a broker on loopback, over TLS if there is a CA file. */
record Endpoints(int port, int httpPort, Optional<Path> caFile) {
  private static final String HOST = "127.0.0.1";

  Map<String, Object> kafkaConfig() {
    Map<String, Object> config = new HashMap<>(Map.of("bootstrap.servers", HOST + ":" + port));
    caFile.ifPresent(
        file ->
            config.putAll(
                Map.of(
                    "security.protocol", "SSL",
                    "ssl.truststore.type", "PEM",
                    "ssl.truststore.location", file.toString())));
    return config;
  }

  KafkaWire wire() throws IOException {
    return new KafkaWire(socket(port));
  }

  ClientSettings nativeClient() {
    var settings = ClientSettings.builder(new ServerAddress(HOST, port));
    caFile.map(Tls::trusting).ifPresent(settings::tls);
    return settings.build();
  }

  ManagedChannel grpc() throws IOException {
    ChannelCredentials credentials =
        caFile.isPresent()
            ? TlsChannelCredentials.newBuilder().trustManager(caFile.get().toFile()).build()
            : InsecureChannelCredentials.create();
    return Grpc.newChannelBuilderForAddress(HOST, httpPort, credentials).build();
  }

  String httpUrl() {
    return (caFile.isPresent() ? "https://" : "http://") + HOST + ":" + httpPort;
  }

  HttpClient httpClient() throws IOException {
    var client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1);
    if (caFile.isPresent()) {
      client.sslContext(Tls.trusting(caFile.get()).context());
    }
    return client.build();
  }

  Socket socket(int to) throws IOException {
    return caFile.isPresent()
        ? Tls.trusting(caFile.get()).context().getSocketFactory().createSocket(HOST, to)
        : new Socket(InetAddress.getLoopbackAddress(), to);
  }
}
