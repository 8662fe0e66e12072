package io.minikafka.it.startup;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.minikafka.admin.v1.TopicServiceCreateRequest;
import io.minikafka.admin.v1.TopicServiceGrpc;
import io.minikafka.it.fixture.BrokerProcess;
import io.minikafka.suite.Slow;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SettingsFileIT {
  private static final String SETTINGS =
      "minikafka.log.retention-ms=7d\r\nMinikafka.Log.Flush-Policy=NoNe \r\nlog.dirs=events\r\nbad\\nname=1\r\n";
  @TempDir Path dir;

  @Test
  void readsUtf8WithAByteOrderMark() throws Exception {
    check("\uFEFF" + SETTINGS, UTF_8);
  }

  @Test
  @Slow
  void readsUtf16() throws Exception {
    check(SETTINGS, UTF_16);
  }

  private void check(String text, Charset charset) throws Exception {
    Path config = Files.createDirectory(dir.resolve("config"));
    Files.writeString(config.resolve("application.properties"), text, charset);
    List<String> prefix =
        List.of(
            "sh",
            "-c",
            "cd \"$0\" && MINIKAFKA_LOG_SEGMENT_BYTES=2mib exec \"$@\"",
            dir.toString());
    try (BrokerProcess broker =
        BrokerProcess.startBy(prefix, dir.resolve("data"), "--retention-bytes", "1GB")) {
      ManagedChannel channel =
          ManagedChannelBuilder.forAddress("127.0.0.1", broker.httpPort()).usePlaintext().build();
      Map<String, String> values = new HashMap<>();
      try {
        TopicServiceGrpc.newBlockingStub(channel)
            .create(
                TopicServiceCreateRequest.newBuilder()
                    .setName("t")
                    .setPartitionCount(1)
                    .putSettings("Segment.MS", "1H")
                    .build())
            .getSettingsList()
            .forEach(setting -> values.put(setting.getKey(), setting.getValue()));
      } finally {
        channel.shutdownNow();
      }
      assertEquals("604800000", values.get("retention.ms"));
      assertEquals("none", values.get("flush.policy"));
      assertEquals("2097152", values.get("segment.bytes"));
      assertEquals("1000000000", values.get("retention.bytes"));
      assertEquals("3600000", values.get("segment.ms"));
      String log = broker.output();
      assertTrue(
          log.contains(
              "log.dirs in config/application.properties; did you mean minikafka.data-dir?"),
          log);
      assertTrue(log.contains("bad\\nname"), log);
    }
  }
}
