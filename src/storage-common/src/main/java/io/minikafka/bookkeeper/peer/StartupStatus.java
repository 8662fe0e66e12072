package io.minikafka.bookkeeper.peer;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.Socket;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What a voter sends on its bookie port in response to {@link #REQUEST}, until its bookie starts.
 * Without a quorum, ZooKeeper tells nothing about a node.
 *
 * @param epoch of its ZooKeeper data; {@link #EMPTY} if it has none
 * @param zxid the last transaction in that data
 * @param counter the write counter on its disk
 * @param activity what it waits for, as a phrase that follows its address
 */
public record StartupStatus(long epoch, long zxid, long counter, String activity) {
  public static final long EMPTY = -1;

  /** No BookKeeper request begins with it. A BookKeeper client would log a corrupt frame. */
  public static final int REQUEST = '?';

  private static final int MAX_BYTES = 2_048;
  private static final Pattern FORM =
      Pattern.compile("minikafka starting (-?[0-9]{1,18}) (-?[0-9]{1,18}) ([0-9]{1,18}) (.*)");

  /** Empty if the node is down, or past its startup. The latter takes two seconds. */
  public static Optional<StartupStatus> of(Peer peer) {
    try (Socket socket = peer.connect(peer.bookiePort())) {
      socket.getOutputStream().write(REQUEST);
      Matcher form = FORM.matcher(new String(socket.getInputStream().readNBytes(MAX_BYTES), UTF_8));
      return form.matches()
          ? Optional.of(
              new StartupStatus(
                  Long.parseLong(form.group(1)),
                  Long.parseLong(form.group(2)),
                  Long.parseLong(form.group(3)),
                  form.group(4)))
          : Optional.empty();
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  public boolean isEmpty() {
    return epoch == EMPTY;
  }

  public StartupStatus with(String newActivity) {
    return new StartupStatus(epoch, zxid, counter, newActivity);
  }

  public String encode() {
    return "minikafka starting " + epoch + " " + zxid + " " + counter + " " + activity;
  }
}
