package io.minikafka.bookkeeper.peer;

import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.util.List;

/** Finds out where the host of a broker or storage node is. Blocks; any thread. */
public final class Hosts {
  private Hosts() {}

  /** Without an IPv6 scope, which has no meaning on another host. */
  public static String literal(InetAddress address) {
    return NetUtil.toAddressString(address);
  }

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
