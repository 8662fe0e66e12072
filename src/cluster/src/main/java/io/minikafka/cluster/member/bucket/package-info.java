/**
 * Membership on a bucket with conditional writes. Calls block, on their callers' threads.
 *
 * <pre>
 * lease      the leader and its route
 * brokers    the registrations of all brokers
 * settings   the settings that they share
 * </pre>
 *
 * <p>These objects are Java properties in UTF-8, and are written only with conditions. Readers
 * ignore unknown properties, except in {@code settings}. {@code brokers} has a property for each
 * broker's address, whose value has the properties of that broker's znode, and {@code written-ms}.
 */
@org.jspecify.annotations.NullMarked
package io.minikafka.cluster.member.bucket;
