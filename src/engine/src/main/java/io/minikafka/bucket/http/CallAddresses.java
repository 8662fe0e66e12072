package io.minikafka.bucket.http;

import io.minikafka.bucket.http.AddressChoice.Outcome;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import okhttp3.Call;
import okhttp3.Connection;
import okhttp3.Dns;
import okhttp3.EventListener;
import okhttp3.Protocol;
import org.jspecify.annotations.Nullable;

/** Applies an {@link AddressChoice} to one call of OkHttp, and reports back to it. Thread-safe. */
final class CallAddresses extends EventListener {
  /**
   * OkHttp shares a connection only among calls with equal resolvers. Each address on trial thus
   * keeps its own connections, and a refusal that every address gives causes no reconnects.
   */
  private record Resolver(Dns names, AddressChoice choice, @Nullable InetAddress trial)
      implements Dns {
    @Override
    public List<InetAddress> lookup(String host) throws UnknownHostException {
      return MappedAddresses.toOneFamily(choice.candidates(names.lookup(host), trial));
    }
  }

  private record OneAddress(InetAddress address) implements Dns {
    @Override
    public List<InetAddress> lookup(String host) {
      return List.of(address);
    }
  }

  private final AddressChoice choice;
  private final AddressChoice.Attempt attempt;

  /** A proxy is not the cause of the server's faults, so it works if it accepts the connection. */
  private final boolean direct;

  /** Several while their connections race. */
  private final Set<InetAddress> inUse = ConcurrentHashMap.newKeySet();

  CallAddresses(AddressChoice choice, AddressChoice.Attempt attempt, Proxy proxy) {
    this.choice = choice;
    this.attempt = attempt;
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
    attempt.report(address, Outcome.FAILED);
  }

  @Override
  public void connectionAcquired(Call call, Connection connection) {
    InetAddress address = MappedAddresses.original(connection.route().socketAddress());
    inUse.clear();
    inUse.add(address);
    if (!direct) {
      attempt.report(address, Outcome.WORKED);
    }
  }

  Dns resolver(Dns names) {
    return attempt.isRecheck
        ? new OneAddress(Objects.requireNonNull(attempt.trial))
        : new Resolver(names, choice, attempt.trial);
  }

  /** A recheck's delay or failure says nothing about the connections that are in use. */
  boolean isRecheck() {
    return attempt.isRecheck;
  }

  boolean mayReuseConnection() {
    return inUse.stream().allMatch(attempt::mayReuse);
  }

  void report(Outcome outcome) {
    if (direct) {
      inUse.forEach(address -> attempt.report(address, outcome));
    }
  }
}
