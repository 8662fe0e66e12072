package io.minikafka.bucket;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.minikafka.FreePorts;
import io.minikafka.suite.TestTools;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/**
 * Ceph with one monitor, one OSD in memory and two gateways. It needs Debian's {@code ceph-mon},
 * {@code ceph-osd} and {@code radosgw}, which {@code .ci/run} does not install.
 */
public final class Ceph extends S3Server {
  private final List<Integer> gateways = List.of(port(), FreePorts.next());
  private final AtomicInteger connections = new AtomicInteger();

  private Ceph(Path directory) throws IOException {
    super(directory);
  }

  /** Skips the test if Ceph is not installed. */
  public static Ceph start(Path directory) throws IOException, InterruptedException {
    assumeTrue(
        Stream.of("ceph-mon", "ceph-osd", "radosgw", "curl")
            .allMatch(program -> TestTools.find(program).isPresent()),
        "no ceph-mon, ceph-osd, radosgw or curl on the PATH");
    Ceph ceph = new Ceph(directory);
    ceph.startStorage();
    ceph.startGateways();
    return ceph;
  }

  /** Whether {@code -Dbucket.ceph=true} asks for Ceph in the tests that offer it. */
  public static boolean isSelected() {
    return Boolean.getBoolean("bucket.ceph");
  }

  /** Alternates, as a load balancer does. */
  @Override
  public int nextPort() {
    return gateways.get(connections.getAndIncrement() % gateways.size());
  }

  private void startStorage() throws IOException, InterruptedException {
    UUID cluster = UUID.randomUUID();
    UUID osd = UUID.randomUUID();
    String monitor = "[v2:127.0.0.1:" + FreePorts.next() + "]";
    Files.writeString(directory.resolve("ceph.conf"), config(cluster, monitor));
    Files.createDirectory(directory.resolve("osd"));
    configure(command("monmaptool --create --fsid %s --addv a %s map".formatted(cluster, monitor)));
    configure(command("ceph-mon -i a --mkfs --monmap map"));
    launch(command("ceph-mon -i a -f"));
    configure(command("ceph osd new " + osd));
    configure(command("ceph-osd -i 0 --mkfs --osd-uuid " + osd));
    launch(command("ceph-osd -i 0 -f"));
  }

  private String config(UUID cluster, String monitor) {
    return """
    [global]
    fsid = %1$s
    mon host = %2$s
    public addr = 127.0.0.1
    auth cluster required = none
    auth service required = none
    auth client required = none
    ms mon client mode = crc
    run dir = %3$s
    crash dir = %3$s
    admin socket =
    log file =
    mon cluster log file = /dev/null
    mon data = %3$s/mon
    mon data avail crit = 0
    osd data = %3$s/osd
    osd objectstore = memstore
    memstore device bytes = 4294967296
    osd crush chooseleaf type = 0
    osd pool default size = 1
    osd pool default pg num = 1
    osd pool default pgp num = 1
    rgw data = %3$s
    debug rgw = 0
    """
        .formatted(cluster, monitor, directory.toAbsolutePath());
  }

  private void startGateways() throws IOException, InterruptedException {
    configure(
        command(
            "radosgw-admin user create --uid test --display-name test --access-key %s --secret %s"
                .formatted(KEY_ID, SECRET)));
    for (int port : gateways) {
      launch(
          List.of(
              "radosgw",
              "--conf=ceph.conf",
              "-f",
              "--rgw-frontends=beast endpoint=127.0.0.1:" + port));
      // Creating the bucket again succeeds, and shows that this gateway is ready.
      configure(
          List.of(
              "curl",
              "--fail-with-body",
              "--aws-sigv4",
              "aws:amz:" + REGION + ":s3",
              "--user",
              KEY_ID + ":" + SECRET,
              "-Hx-amz-content-sha256: UNSIGNED-PAYLOAD",
              "-XPUT",
              "http://127.0.0.1:" + port + "/" + BUCKET));
    }
    awaitWritable();
  }

  private static List<String> command(String words) {
    return List.of((words + " --conf ceph.conf").split(" "));
  }
}
