package io.minikafka.it.bucket;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.minikafka.bucket.BucketProxy;
import io.minikafka.bucket.BucketServer;
import io.minikafka.bucket.Minio;
import io.minikafka.it.cluster.PrivateNetwork;
import io.minikafka.it.fixture.Launcher;
import io.minikafka.suite.Chaos;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A host reaches a bucket that checks signatures, at whichever of its addresses works. */
@Chaos
class BucketAddressesIT {
  @TempDir Path dir;
  @AutoClose private final PrivateNetwork network = new PrivateNetwork(List.of("host"));

  BucketAddressesIT() throws IOException {}

  @Test
  void aHostWithOnlyIpv6UsesANameOrAnAddress() throws Exception {
    InetAddress ipv6 = network.useOnlyIpv6();
    network.nameServer().set("bucket", List.of(network.clientAddress(), ipv6));
    assertReaches(ipv6, "bucket", "[" + ipv6.getHostAddress() + "]");
  }

  @Test
  void aSilentAndARefusingAddressAreSkipped() throws Exception {
    List<InetAddress> all =
        List.of(network.addClientAddress(), network.addClientAddress(), network.addClientAddress());
    network.nameServer().set("bucket", all);
    network.silence(all.getFirst());
    assertReaches(all.getLast(), "bucket");
  }

  private void assertReaches(InetAddress listening, String... hosts) throws Exception {
    try (var minio = Minio.start(dir.resolve("minio"));
        var proxy = new BucketProxy(minio, listening)) {
      for (String host : hosts) {
        List<String> command = new ArrayList<>(network.machine("host").prefix());
        command.addAll(BucketServer.env(minio.environment(host, proxy.port())));
        command.addAll(List.of("" + Launcher.path(), "bucket", "test", minio.location("events")));
        Launcher.Result result = Launcher.runCommand(Map.of(), command);
        assertEquals(0, result.exitCode(), result::toString);
      }
    }
  }
}
