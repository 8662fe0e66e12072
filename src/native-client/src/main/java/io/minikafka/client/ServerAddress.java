package io.minikafka.client;

/**
 * The address of a broker's data port.
 *
 * @param host a host name or IP address; IPv6 without brackets
 * @param port from 1 to 65535
 */
public record ServerAddress(String host, int port) {
  /**
   * Validates the address without resolving the host.
   *
   * @throws IllegalArgumentException if the host is empty or the port is out of range
   */
  public ServerAddress {
    if (host.isEmpty()) {
      throw new IllegalArgumentException("host is empty");
    }
    if (port < 1 || port > 0xffff) {
      throw new IllegalArgumentException("port %d must be between 1 and 65535".formatted(port));
    }
  }

  /**
   * Parses one {@code host:port}. An IPv6 address needs brackets, as in {@code [::1]:9092}.
   *
   * @throws IllegalArgumentException if the text has another form, such as a list
   */
  public static ServerAddress parse(String text) {
    if (text.matches(".*[^,;\\s][,;\\s]+[^,;\\s].*")) {
      throw new IllegalArgumentException("'%s' is a list; specify one host:port".formatted(text));
    }
    if (text.contains("://")) {
      throw new IllegalArgumentException("'%s' is not host:port; omit the scheme".formatted(text));
    }
    int colon = text.lastIndexOf(':');
    boolean bracketed = text.startsWith("[");
    int hostEnd = bracketed ? text.indexOf(']') : colon;
    if (colon < 1 || hostEnd < 1 || (bracketed && colon != hostEnd + 1)) {
      throw new IllegalArgumentException("'%s' is not host:port".formatted(text));
    }
    String host = text.substring(bracketed ? 1 : 0, hostEnd);
    if (!bracketed && host.indexOf(':') >= 0) {
      throw new IllegalArgumentException(
          "'%s': an IPv6 address needs brackets, as in [::1]:9092".formatted(text));
    }
    String port = text.substring(colon + 1);
    if (!port.matches("[0-9]{1,9}")) {
      throw new IllegalArgumentException("'%s' is not host:port".formatted(text));
    }
    return new ServerAddress(host, Integer.parseInt(port));
  }

  @Override
  public String toString() {
    return host.indexOf(':') >= 0 ? "[" + host + "]:" + port : host + ":" + port;
  }
}
