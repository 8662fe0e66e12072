package io.minikafka.app.listener;

import io.minikafka.app.settings.BrokerSettings;
import io.minikafka.app.settings.ListenerConfig;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.UnknownHostException;
import java.util.Optional;

/** Finds out whether a data port could be opened, and explains why not. */
public final class DataPorts {
  private static final System.Logger LOG = System.getLogger(DataPorts.class.getName());

  private DataPorts() {}

  /** Resolves the listeners' hosts, because a failed bind would not name a wrong one. Blocks. */
  public static Optional<String> hostError(BrokerSettings settings) {
    for (ListenerConfig listener : ListenerConfig.all(settings)) {
      try {
        InetAddress.getByName(listener.bind().host());
      } catch (UnknownHostException e) {
        boolean unnamed =
            listener.isDefault() && settings.listenerName().equals(ListenerConfig.DEFAULT_NAME);
        return Optional.of(
            "%s is \"%s\", which is not an address or a resolvable host name"
                .formatted(
                    unnamed ? "minikafka.host" : "the host of the listener " + listener.name(),
                    listener.bind().host()));
      }
    }
    return Optional.empty();
  }

  /** Binds without listening, which does not keep another broker from opening the port. */
  public static Optional<BindException> tryBind(ListenerConfig listener) {
    try (Socket probe = new Socket()) {
      probe.setReuseAddress(true);
      probe.bind(new InetSocketAddress(listener.bind().host(), listener.bind().port()));
    } catch (BindException e) {
      return Optional.of(e);
    } catch (IOException e) {
      LOG.log(Level.DEBUG, "Could not check whether the data port is free", e);
    }
    return Optional.empty();
  }

  public static String error(ListenerConfig listener, Throwable cause) {
    return "the data port %s:%d cannot be opened: %s (change %s)"
        .formatted(
            listener.bind().host(),
            listener.bind().port(),
            reason(cause),
            listener.isDefault() ? "it with --port or --host" : "the listener " + listener.name());
  }

  /** The transport puts the system call and its error number before the reason. */
  static String reason(Throwable bindError) {
    String message = String.valueOf(bindError.getMessage());
    return message.substring(message.lastIndexOf(':') + 1).strip();
  }
}
