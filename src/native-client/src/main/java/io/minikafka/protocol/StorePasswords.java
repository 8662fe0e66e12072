package io.minikafka.protocol;

import java.io.IOException;

/**
 * The passwords of a PKCS #12 or JKS store. An empty string means that there is none.
 *
 * @param key the password of the store's private key
 */
public record StorePasswords(String store, String key) {
  public static final StorePasswords NONE = of("");

  /**
   * Supplies the passwords at each reload, so that a store and its password can rotate together.
   */
  public interface Source {
    Source NONE = () -> StorePasswords.NONE;

    StorePasswords read() throws IOException;
  }

  public static StorePasswords of(String both) {
    return new StorePasswords(both, both);
  }

  @Override
  public String toString() {
    return "StorePasswords[hidden]";
  }
}
