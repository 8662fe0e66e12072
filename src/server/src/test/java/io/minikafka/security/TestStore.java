package io.minikafka.security;

import io.minikafka.protocol.Pem;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import javax.net.ssl.X509KeyManager;

/** Builds a PKCS #12 or JKS store, as keytool would. */
public final class TestStore {
  private final KeyStore store;

  public TestStore(String type) throws GeneralSecurityException, IOException {
    store = KeyStore.getInstance(type);
    store.load(null, null);
  }

  public TestStore key(TestCertificate own, String password)
      throws GeneralSecurityException, IOException {
    Pem chain = Pem.read(own.cert(), Files::newInputStream);
    var keys =
        (X509KeyManager)
            chain.identity(Pem.read(own.key(), Files::newInputStream)).getKeyManagers()[0];
    store.setKeyEntry(
        "key" + store.size(),
        keys.getPrivateKey("key"),
        password.toCharArray(),
        chain.certificates().toArray(X509Certificate[]::new));
    return this;
  }

  public TestStore trust(TestCertificate ca) throws GeneralSecurityException, IOException {
    store.setCertificateEntry(
        "ca" + store.size(), Pem.read(ca.cert(), Files::newInputStream).certificates().getFirst());
    return this;
  }

  public Path write(Path file, String password) throws GeneralSecurityException, IOException {
    try (OutputStream out = Files.newOutputStream(file)) {
      store.store(out, password.toCharArray());
    }
    return file;
  }
}
