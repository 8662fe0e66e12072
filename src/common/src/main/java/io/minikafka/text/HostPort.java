package io.minikafka.text;

/** Formats network addresses. */
public final class HostPort {
  private HostPort() {}

  /** Returns {@code host:port}. An IPv6 address gets brackets, unless it has them already. */
  public static String format(String host, int port) {
    boolean needsBrackets = host.contains(":") && !host.startsWith("[");
    return (needsBrackets ? "[" + host + "]" : host) + ":" + port;
  }
}
