package io.minikafka.interop.clients;

import io.minikafka.bucket.BucketProxy;
import io.minikafka.bucket.BucketServer;
import io.minikafka.it.cluster.PrivateNetwork;
import io.minikafka.it.cluster.TestCluster.Machine;
import io.minikafka.security.TestCertificate;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.net.ServerSocketFactory;

/**
 * Each broker has a host of its own, and the bucket has a name with three addresses. A fault lasts
 * 30 s. Needs root. One thread.
 */
public final class FaultyNetwork implements BucketNetwork {
  public static final int RUN_SECONDS = 65;
  private static final int FAULT_FROM_S = 24;
  private static final int FAULT_SECONDS = 30;
  private static final String NAME = "bucket";

  private final PrivateNetwork network = new PrivateNetwork(List.of("broker1", "broker2"));
  private final List<BucketProxy> proxies = new ArrayList<>();
  private final BucketServer server;
  private final NetworkFault fault;
  private Optional<Path> caBundle = Optional.empty();
  private boolean faulty;
  private long endSecond;

  public FaultyNetwork(NetworkFault fault, BucketServer server, Path dir) throws IOException {
    this.fault = fault;
    this.server = server;
    ServerSocketFactory listeners =
        fault == NetworkFault.ADDRESS_STALLS_HANDSHAKES
            ? useTls(dir)
            : ServerSocketFactory.getDefault();
    for (int i = 0; i < 3; i++) {
      int port = i == 0 ? 0 : proxies.getFirst().port();
      proxies.add(
          new BucketProxy(
              server, listeners.createServerSocket(port, 128, network.addClientAddress())));
    }
    network.nameServer().set(NAME, proxies.stream().map(BucketProxy::address).toList());
  }

  private ServerSocketFactory useTls(Path dir) throws IOException {
    TestCertificate own = TestCertificate.ca(dir, NAME, TestCertificate.EC);
    caBundle = Optional.of(own.cert());
    try {
      return own.context(own).getServerSocketFactory();
    } catch (GeneralSecurityException e) {
      throw new IOException(e);
    }
  }

  @Override
  public List<BucketProxy> proxies() {
    return proxies;
  }

  @Override
  public Machine machine(String broker) {
    return network.machine(broker);
  }

  @Override
  public Map<String, String> environment() {
    var variables = new HashMap<>(server.environment(NAME, proxies.getFirst().port()));
    if (caBundle.isPresent()) {
      variables.replaceAll((_, value) -> value.replace("http://", "https://"));
      variables.put("AWS_CA_BUNDLE", caBundle.get().toString());
    }
    // At the default of a minute, a fault could fall between two points.
    variables.put("MINIKAFKA_BUCKET_RECOVERY_POINT_INTERVAL_MS", "5000");
    return variables;
  }

  @Override
  public boolean applyFaults(long second) throws IOException {
    boolean due = faulty ? second < endSecond : endSecond == 0 && second >= FAULT_FROM_S;
    if (due && !faulty) {
      endSecond = second + FAULT_SECONDS;
      begin();
    } else if (faulty && !due) {
      network.nameServer().resume();
      network.heal();
      proxies.forEach(BucketProxy::recover);
    }
    faulty = due;
    if (faulty && (fault == NetworkFault.DNS_FAILS || fault == NetworkFault.DNS_SILENT)) {
      // Real servers close connections too, and only a new one needs the name.
      proxies.forEach(BucketProxy::closeIdleConnections);
    }
    return faulty;
  }

  @Override
  public boolean hasFaultsLeft() {
    return faulty || endSecond == 0;
  }

  private void begin() throws IOException {
    BucketProxy inUse = Collections.max(proxies, Comparator.comparingLong(BucketProxy::requests));
    switch (fault) {
      case NONE -> {}
      case DNS_FAILS -> network.nameServer().fail();
      case DNS_SILENT -> network.nameServer().silence();
      case ADDRESS_REFUSES -> inUse.close();
      case ADDRESS_SILENT -> network.silence(inUse.address());
      case ADDRESS_RESPONDS_503 -> inUse.respondUnavailable();
      case ADDRESS_STALLS_HANDSHAKES -> inUse.stallHandshakes();
      case ADDRESS_STALLS_RESPONSES -> inUse.stall();
      case CONNECTIONS_DROPPED -> proxies.forEach(BucketProxy::dropConnections);
    }
  }

  @Override
  public void close() throws IOException {
    try (network) {
      BucketNetwork.super.close();
    }
  }
}
