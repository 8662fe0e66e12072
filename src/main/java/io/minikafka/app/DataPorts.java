package io.minikafka.app;

import io.minikafka.app.settings.ListenerConfig;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.Optional;

/** Finds out whether a data port could be opened, and explains why not. */
final class DataPorts {
  private static final System.Logger LOG = System.getLogger(DataPorts.class.getName());

  private DataPorts() {}

  /** Binds without listening, which does not keep another broker from opening the port. */
  static Optional<BindException> tryBind(ListenerConfig listener) {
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

  static String error(ListenerConfig listener, Throwable cause) {
    // The transport puts the call and its error number before what happened.
    String message = String.valueOf(cause.getMessage());
    return "the data port %s:%d cannot be opened: %s (change %s)"
        .formatted(
            listener.bind().host(),
            listener.bind().port(),
            message.substring(message.lastIndexOf(':') + 1).strip(),
            listener.isDefault() ? "it with --port or --host" : "the listener " + listener.name());
  }
}
