/**
 * The broker's connection to the storage nodes: ledgers on BookKeeper, and the root record and the
 * election on ZooKeeper. Nothing here is loaded without {@code --cluster}. The two clients bring
 * their own threads.
 *
 * <p>Brokers use version 3 of BookKeeper's protocol, because a client of version 2 disconnects when
 * a refilling node does not know an entry.
 *
 * <p>Ledgers have CRC32C digests, an empty password, and their cluster's path in the custom
 * metadata {@code minikafka}. That path is {@code /minikafka/CLUSTER-ID/0}, and has these znodes:
 *
 * <pre>
 * root             the root record
 * leader, term     the election
 * failovers        its version counts the leader changes
 * brokers/ADDRESS  ephemeral; properties with a random process ID, the broker's settings checksum,
 *                  the formats that it reads, and the fields of a storage node's report
 * route            ephemeral; properties with the leader's ports, public TLS key and relay key
 * settings         properties with the shared settings that are not at their defaults
 * deployment       properties that name the owner
 * corrupt/LEDGER   text that says what is wrong with a ledger that has a bad copy
 * scrub            four numbers as text: the end of the last pass in Unix milliseconds, the next
 *                  ledger and entry, and the last ledger of this pass or -1
 * </pre>
 *
 * <p>All clusters on the same storage nodes share these:
 *
 * <pre>
 * /minikafka-peers                the nodes that run ZooKeeper
 * /minikafka-counters/BOOKIE-ID   the node's write counter, in decimal
 * /minikafka-refilling/BOOKIE-ID  exists while the node may lack data; may say what it waits for
 * /minikafka-reports/BOOKIE-ID    ephemeral; properties that say why the node is not ready, with a
 *                                 sample of its clock and the expiry of its certificates
 * /minikafka-lost/LEDGER          exists if an operator has accepted the loss of its entries
 * </pre>
 */
@NullMarked
package io.minikafka.bookkeeper;

import org.jspecify.annotations.NullMarked;
