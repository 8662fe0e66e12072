package io.minikafka.app.tls;

import io.minikafka.protocol.Pem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import javax.net.ssl.SSLContext;

/** TLS for the broker's own requests to a server with a private CA. */
public final class PrivateCa {
  private PrivateCa() {}

  public static SSLContext trusting(Path caFile) throws IOException {
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(null, Pem.read(caFile, Files::newInputStream).trust().getTrustManagers(), null);
      return context;
    } catch (GeneralSecurityException e) {
      throw new IOException("cannot use %s: %s".formatted(caFile, e.getMessage()), e);
    }
  }
}
