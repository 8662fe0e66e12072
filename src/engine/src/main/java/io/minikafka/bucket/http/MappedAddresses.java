package io.minikafka.bucket.http;

import java.net.Inet4Address;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Makes OkHttp try addresses in the given order. It moves IPv6 to the front of a list that has both
 * families, so such a list gets its IPv4 addresses in their IPv4-mapped form. Java resolves IPv6
 * addresses only if it has dual-stack sockets, which connect to that form over IPv4.
 */
final class MappedAddresses {
  private MappedAddresses() {}

  static List<InetAddress> toOneFamily(List<InetAddress> addresses) throws UnknownHostException {
    if (addresses.stream().allMatch(Inet4Address.class::isInstance)) {
      return addresses;
    }
    List<InetAddress> mapped = new ArrayList<>();
    for (InetAddress address : addresses) {
      mapped.add(address instanceof Inet4Address ipv4 ? map(ipv4) : address);
    }
    return mapped;
  }

  /** The address as the resolver has returned it. */
  static InetAddress original(InetSocketAddress target) {
    try {
      // This method converts the mapped form to IPv4.
      return InetAddress.getByAddress(target.getAddress().getAddress());
    } catch (UnknownHostException e) {
      throw new AssertionError("an address has a valid length", e);
    }
  }

  private static Inet6Address map(Inet4Address address) throws UnknownHostException {
    byte[] bytes =
        ByteBuffer.allocate(16).putLong(0).putInt(0xffff).put(address.getAddress()).array();
    return Inet6Address.getByAddress(null, bytes, -1);
  }
}
