package io.minikafka.cluster.member;

import io.minikafka.membership.BrokerStatus;
import java.util.Properties;
import java.util.UUID;

/**
 * Tells this process's registration from another one at the same address. One that is there at
 * first may be from this broker's previous process. One that replaces this process's own is from a
 * second running broker. Any thread.
 */
public final class OwnRegistration {
  private static final String PROCESS = "process";

  private final String token = UUID.randomUUID().toString();
  private volatile boolean stored;
  private volatile boolean replaced;

  public Properties fields(BrokerStatus self) {
    Properties fields = Registrations.fields(self);
    fields.setProperty(PROCESS, token);
    return fields;
  }

  public boolean matches(Properties fields) {
    return token.equals(fields.getProperty(PROCESS));
  }

  public void onStored() {
    stored = true;
  }

  /** Call it with the registration at this broker's address, before each write. */
  public void onRead(Properties fields) {
    if (stored && !matches(fields)) {
      replaced = true;
    }
  }

  public boolean wasReplaced() {
    return replaced;
  }
}
