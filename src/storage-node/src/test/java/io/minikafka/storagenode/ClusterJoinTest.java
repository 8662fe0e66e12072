package io.minikafka.storagenode;

import static io.minikafka.storagenode.TestNodes.VOTERS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.bookkeeper.peer.Peer;
import io.minikafka.bookkeeper.peer.StartupStatus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The decisions of the second voter. As a member, it has epoch 3, zxid 5 and write counter 10. */
class ClusterJoinTest {
  private static final Peer FIRST = VOTERS.get(0);
  private static final Peer SELF = VOTERS.get(1);
  private static final Peer THIRD = VOTERS.get(2);
  private static final StartupStatus EMPTY = new StartupStatus(StartupStatus.EMPTY, 0, 0, "");
  private static final StartupStatus OLDER = new StartupStatus(2, 9, 10, "");
  private static final StartupStatus NEWER = new StartupStatus(3, 6, 10, "");

  @TempDir Path data;

  @Test
  void theVoterWithTheOldestDataJoinsLast() throws Exception {
    ClusterJoin join = member(/* copied= */ true);
    assertTrue(join.mayVote(waiting(OLDER, OLDER)));
    assertTrue(join.mayVote(waiting(NEWER, OLDER)));
    assertFalse(join.mayVote(waiting(NEWER, NEWER)));
    assertFalse(join.mayVote(new OtherVoters(List.of(FIRST), Map.of(THIRD, NEWER), List.of())));
  }

  @Test
  void anAbsentVoterIsAwaitedAndNamed() throws Exception {
    ClusterJoin join = member(/* copied= */ true);
    assertFalse(join.mayVote(new OtherVoters(List.of(), Map.of(FIRST, OLDER), List.of(THIRD))));
    assertTrue(join.statusText().contains("waits for " + THIRD), join.statusText());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void besideARunningVoterOnlyACopyWaitsForTheThird(boolean copied) throws Exception {
    assertEquals(
        !copied, member(copied).mayVote(new OtherVoters(List.of(FIRST), Map.of(), List.of(THIRD))));
  }

  @Test
  void onlyTheFirstOfTwoEmptyVotersVotesAndOnlyWithConsent() throws Exception {
    ClusterJoin join = open(TestNodes.config(2, data, false), new PeerWait(false));
    assertTrue(votesAfterConsent(join, waiting(NEWER, EMPTY)));
    assertFalse(votesAfterConsent(join, waiting(EMPTY, NEWER)));
    assertFalse(votesAfterConsent(join, waiting(EMPTY, EMPTY)));
    assertFalse(
        votesAfterConsent(join, new OtherVoters(List.of(), Map.of(THIRD, EMPTY), List.of(FIRST))));
  }

  @Test
  void aClusterThatWentBackInTimeIsNoticed() throws Exception {
    ClusterJoin join = member(/* copied= */ false);
    assertEquals(
        Optional.empty(), join.newerThan(cluster("ours", 9)), "the disk's counter is raised first");
    assertTrue(join.newerThan(cluster("ours", 8)).isPresent());
  }

  @Test
  void aNodeThatDoesNotFitIsRefused() throws Exception {
    ClusterJoin join = member(/* copied= */ false);
    ClusterMetadata ours = cluster("ours", 10);
    join.check(ours);
    assertRefused("belongs to another cluster", join, cluster("theirs", 10));
    assertRefused(
        "first three peers",
        join,
        new ClusterMetadata(ours.instance(), Optional.of("a,b,c"), true, Map.of()));
    assertRefused(
        "decommissioned",
        join,
        new ClusterMetadata(ours.instance(), ours.peers(), false, Map.of()));
  }

  @Test
  void aWipedMemberWithAForgottenBootstrapFlagIsRefused() throws Exception {
    ClusterJoin join = open(TestNodes.config(2, data, true), new PeerWait(false));
    assertRefused("start without --bootstrap", join, cluster("ours", 10));
  }

  private boolean votesAfterConsent(ClusterJoin join, OtherVoters others) throws Exception {
    assertFalse(join.mayReplaceLostVoter(others));
    write(Consent.FILE, "");
    return join.mayReplaceLostVoter(others);
  }

  private static void assertRefused(String reason, ClusterJoin join, ClusterMetadata cluster) {
    String message = assertThrows(NodeFailure.class, () -> join.check(cluster)).getMessage();
    assertTrue(message.contains(reason), message);
  }

  private ClusterJoin member(boolean copied) throws IOException {
    write(
        "storage.properties",
        "format=1\ncluster=ours\npeers=%s\naddress=%s\n".formatted(Peer.join(VOTERS), SELF));
    write("zookeeper/version-2/snapshot.5", "");
    write("zookeeper/version-2/currentEpoch", "3");
    write("ledgers/current/VERSION", "");
    return open(TestNodes.config(2, data, false), new PeerWait(copied));
  }

  private ClusterJoin open(NodeConfig config, PeerWait wait) throws IOException {
    return new ClusterJoin(
        config, new NodeDirectory(config), Optional.empty(), 10, new Consent(data), wait);
  }

  private void write(String name, String text) throws IOException {
    Files.createDirectories(data.resolve(name).getParent());
    Files.writeString(data.resolve(name), text);
  }

  private static OtherVoters waiting(StartupStatus first, StartupStatus third) {
    return new OtherVoters(List.of(), Map.of(FIRST, first, THIRD, third), List.of());
  }

  private static ClusterMetadata cluster(String instance, long counter) {
    return new ClusterMetadata(
        Optional.of(instance), Optional.of(Peer.join(VOTERS)), true, Map.of(SELF, counter));
  }
}
