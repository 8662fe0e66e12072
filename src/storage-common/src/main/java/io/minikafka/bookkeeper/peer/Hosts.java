package io.minikafka.bookkeeper.peer;

import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.util.List;

/** Finds out where the host of a broker or storage node is. Blocks; any thread. */
public final class Hosts {
  private Hosts() {}

  /** Empty if the name does not resolve. */
  public static List<InetAddress> addresses(String host) {
    try {
      return List.of(InetAddress.getAllByName(host));
    } catch (UnknownHostException _) {
      return List.of();
    }
  }

  /** Whether the host is this machine. False if its name does not resolve. */
  public static boolean isLocal(String host) {
    return addresses(host).stream().anyMatch(Hosts::isLocal);
  }

  public static boolean isLocal(InetAddress address) {
    try {
      return address.isLoopbackAddress()
          || address.isAnyLocalAddress()
          || NetworkInterface.getByInetAddress(address) != null;
    } catch (SocketException _) {
      return false;
    }
  }
}
