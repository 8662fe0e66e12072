package io.minikafka.protocol;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.KeyStoreException;
import java.security.UnrecoverableKeyException;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The content of a PKCS #12 or JKS store. The store is decrypted only when first used, because
 * decryption is slow and the file is reread every second to detect changes. Errors name the file
 * and never a password. Thread-safe.
 */
final class KeyStoreFile {
  private final Path file;
  private final byte[] bytes;
  private final String type;
  private final StorePasswords passwords;
  private @Nullable KeyStore decrypted;

  KeyStoreFile(Path file, byte[] bytes, PemAlternative format, StorePasswords passwords) {
    this.file = file;
    this.bytes = bytes;
    this.type =
        format == PemAlternative.PKCS12 ? "PKCS12" : bytes[0] == (byte) 0xce ? "JCEKS" : "JKS";
    this.passwords = passwords;
  }

  boolean hasSameContent(KeyStoreFile other) {
    return Arrays.equals(bytes, other.bytes) && passwords.equals(other.passwords);
  }

  /** The certificate chain of the store's one key. */
  List<X509Certificate> chain() throws IOException {
    try {
      return Arrays.stream(store().getCertificateChain(keyAlias()))
          .map(X509Certificate.class::cast)
          .toList();
    } catch (KeyStoreException e) {
      throw unusable(e);
    }
  }

  /** Returns the store's private key in PKCS #8 form. */
  byte[] key() throws IOException {
    try {
      return store().getKey(keyAlias(), passwords.key().toCharArray()).getEncoded();
    } catch (UnrecoverableKeyException e) {
      throw passwords.key().isEmpty()
          ? needsPassword()
          : new IOException(
              "the key in %s has another password; give it that of the store with keytool -keypasswd"
                  .formatted(file),
              e);
    } catch (GeneralSecurityException e) {
      throw unusable(e);
    }
  }

  /**
   * Returns the certificate of every entry, as a Java trust store does. Throws if there is none.
   */
  List<X509Certificate> trusted() throws IOException {
    List<X509Certificate> found = new ArrayList<>();
    try {
      for (String alias : Collections.list(store().aliases())) {
        if (store().getCertificate(alias) instanceof X509Certificate certificate) {
          found.add(certificate);
        }
      }
    } catch (KeyStoreException e) {
      throw unusable(e);
    }
    if (found.isEmpty()) {
      throw isLocked()
          ? needsPassword()
          : new IOException(
              file
                  + " has no certificate that is marked as trusted; add the CA with keytool -importcert, or use its PEM file");
    }
    return found;
  }

  private String keyAlias() throws IOException, KeyStoreException {
    List<String> keys = new ArrayList<>();
    for (String alias : Collections.list(store().aliases())) {
      Certificate[] chain = store().getCertificateChain(alias);
      if (chain != null && chain.length > 0) {
        keys.add(alias);
      }
    }
    if (keys.size() == 1) {
      return keys.getFirst();
    }
    if (keys.size() > 1) {
      throw new IOException(
          "%s has %d private keys; remove all but one with keytool -delete"
              .formatted(file, keys.size()));
    }
    throw isLocked()
        ? needsPassword()
        : new IOException(file + " has no private key with a certificate; is it a trust store?");
  }

  /** Whether encrypted certificates may have been skipped for lack of a password. */
  private boolean isLocked() {
    return type.equals("PKCS12") && passwords.store().isEmpty() && !opensWith(new char[0]);
  }

  private boolean opensWith(char[] password) {
    try {
      load(password);
      return true;
    } catch (IOException | GeneralSecurityException e) {
      return false;
    }
  }

  private synchronized KeyStore store() throws IOException {
    if (decrypted == null) {
      char[] password = passwords.store().toCharArray();
      try {
        // Without a password, Java reads what is not encrypted, such as the CAs of a JKS file.
        decrypted = load(password.length > 0 || opensWith(password) ? password : null);
      } catch (IOException | GeneralSecurityException e) {
        throw e.getCause() instanceof UnrecoverableKeyException
            ? new IOException("the password of %s is wrong, or the file is corrupt".formatted(file))
            : new IOException("%s is a truncated or corrupt %s store".formatted(file, type), e);
      }
    }
    return decrypted;
  }

  private KeyStore load(char @Nullable [] password) throws IOException, GeneralSecurityException {
    KeyStore store = KeyStore.getInstance(type);
    try {
      store.load(new ByteArrayInputStream(bytes), password);
    } catch (RuntimeException e) {
      // The JDK's parsers trust the lengths in the file, so a corrupt file can make them throw.
      throw new IOException(e);
    }
    return store;
  }

  private IOException needsPassword() {
    return new IOException("%s is a %s store that needs its password".formatted(file, type));
  }

  private IOException unusable(GeneralSecurityException e) {
    return new IOException("cannot use %s: %s".formatted(file, e.getMessage()), e);
  }
}
