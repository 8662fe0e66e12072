package io.minikafka.interop.clients;

/** What a {@link FaultyNetwork} does between the brokers and a healthy bucket. */
public enum NetworkFault {
  NONE,
  DNS_FAILS,
  DNS_SILENT,
  /** Of the bucket's three addresses, the one that is in use. */
  ADDRESS_REFUSES,
  ADDRESS_SILENT,
  /** As when a NAT forgets them. New connections work. */
  CONNECTIONS_DROPPED
}
