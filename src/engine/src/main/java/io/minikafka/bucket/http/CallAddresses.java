package io.minikafka.bucket.http;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import okhttp3.Call;
import okhttp3.Connection;
import okhttp3.EventListener;
import okhttp3.Protocol;
import org.jspecify.annotations.Nullable;

/** Follows which addresses one call uses, and reports their faults to the ranking. Thread-safe. */
final class CallAddresses extends EventListener {
  private final AddressRanking ranking;
  private final Addresses addresses;
  private final String host;
  private final boolean direct;

  /** Several while their connections race. */
  private final Set<InetAddress> inUse = ConcurrentHashMap.newKeySet();

  CallAddresses(AddressRanking ranking, Addresses addresses, String host, Proxy proxy) {
    this.ranking = ranking;
    this.addresses = addresses;
    this.host = host;
    this.direct = proxy.type() == Proxy.Type.DIRECT;
  }

  static CallAddresses of(Call call) {
    return Objects.requireNonNull(call.request().tag(CallAddresses.class));
  }

  @Override
  public void connectStart(Call call, InetSocketAddress to, Proxy proxy) {
    inUse.add(MappedAddresses.original(to));
  }

  /** Also for a failed or aborted handshake, and for a connection that has lost the race. */
  @Override
  public void connectFailed(
      Call call, InetSocketAddress to, Proxy proxy, @Nullable Protocol protocol, IOException e) {
    InetAddress address = MappedAddresses.original(to);
    inUse.remove(address);
    ranking.onFailure(address);
  }

  @Override
  public void connectionAcquired(Call call, Connection connection) {
    inUse.clear();
    inUse.add(MappedAddresses.original(connection.route().socketAddress()));
  }

  /** Whether a new connection would go to a better address than the call's pooled connection. */
  boolean hasBetterAddress() {
    return inUse.stream().anyMatch(address -> ranking.hasBetter(address, alternatives()));
  }

  void onStall() {
    mark(ranking::onStall);
  }

  void onFailure() {
    mark(ranking::onFailure);
  }

  void onSuccess() {
    inUse.forEach(ranking::onSuccess);
  }

  private void mark(Consumer<InetAddress> fault) {
    if (alternatives().size() > 1) {
      inUse.forEach(fault);
    }
  }

  /** A proxy chooses the server's address itself, and is not the cause of the server's faults. */
  private List<InetAddress> alternatives() {
    return direct ? addresses.last(host) : List.of();
  }
}
