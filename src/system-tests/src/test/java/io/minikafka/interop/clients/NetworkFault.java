package io.minikafka.interop.clients;

/** What a {@link FaultyNetwork} does between the brokers and a healthy bucket. */
public enum NetworkFault {
  NONE,
  DNS_FAILS,
  DNS_SILENT,
  /** Of the bucket's three addresses, the one that is in use. */
  ADDRESS_REFUSES,
  ADDRESS_SILENT,
  ADDRESS_RESPONDS_503,
  /** It closes its connections, and accepts new ones without a TLS handshake. */
  ADDRESS_STALLS_HANDSHAKES,
  /** As a frozen server, it accepts connections and never responds. */
  ADDRESS_STALLS_RESPONSES,
  /** As when a NAT forgets them. New connections work. */
  CONNECTIONS_DROPPED
}
