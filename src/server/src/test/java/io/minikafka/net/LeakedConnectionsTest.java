package io.minikafka.net;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.minikafka.suite.Extended;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The connection limit of a broker with 256 MiB. An application has 200 connections when others
 * begin to leak 50 a second.
 */
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs further loopback addresses")
@Extended
class LeakedConnectionsTest extends DataPortHarness {
  private static final int LIMIT = 598;
  private static final int LEAKS_PER_S = 50;
  private static final byte[] PRODUCE = Requests.produce0(1, "t", 0, Wire.record(0, "k", "v"));

  private final List<WireClient> opened = new ArrayList<>();
  private final Clients busy = new Clients("127.0.0.1");
  private final Clients quiet = new Clients("127.0.0.1");

  /** Like a Java client's first connection, these look abandoned. */
  private final Clients bootstrap = new Clients("127.0.0.1");

  private int leaks;

  @Override
  protected NetSettings settings() {
    return new NetSettings(
        "127.0.0.1",
        0,
        2,
        8 << 20,
        LIMIT,
        600_000,
        30_000,
        false,
        30_000,
        32 << 20,
        64 << 20,
        16 << 10,
        0);
  }

  @Override
  void beforeStart() {
    server.withSpareConnections(32);
  }

  @BeforeEach
  void startLargeApplication() throws Exception {
    create("t", 1);
    bootstrap.growTo(60);
    quiet.growTo(120);
    busy.growTo(20);
    advanceSeconds(12);
    assertEquals(120, quiet.produce());
  }

  @AfterEach
  void disconnect() throws IOException {
    for (WireClient client : opened) {
      client.close();
    }
  }

  /** Each of 40 addresses has so few connections that it may take spare slots. */
  @ParameterizedTest
  @ValueSource(ints = {1, 16, 40})
  void connectedClientsKeepTheirConnectionsAndASmallApplicationStarts(int addresses)
      throws IOException {
    var early = new Clients("127.0.0.2");
    var late = new Clients("127.0.0.3");

    leak(addresses, 15);
    assertEquals(4, early.growTo(4));
    leak(addresses, 25);
    assertEquals(4, late.growTo(4));
    leak(addresses, 2);

    assertEquals(200, bootstrap.produce() + quiet.produce() + busy.produce());
    assertEquals(8, early.produce() + late.produce());
  }

  @ParameterizedTest
  @CsvSource({"1, 100", "16, 16"})
  void aLargeApplicationHasTheSpareSlotsUntilOneAddressStandsOut(int addresses, int admitted)
      throws IOException {
    var starting = new Clients("127.0.0.2");

    leak(addresses, 15);
    assertEquals(16, starting.growTo(100));
    leak(addresses, 21);
    assertEquals(admitted, starting.growTo(100));

    assertEquals(admitted, starting.produce());
    assertEquals(200, bootstrap.produce() + quiet.produce() + busy.produce());
  }

  @Test
  void workingClientsKeepTheirSpareSlotsAfterTheirAddressHasGrown() throws IOException {
    var starting = new Clients("127.0.0.2");
    leak(1, 10);
    assertEquals(16, starting.growTo(16));
    quiet.close(10);
    await("ten have left", () -> server.connections() == LIMIT + 6);
    assertEquals(26, starting.growTo(26));
    quiet.close(6);
    await("six have left", () -> server.connections() == LIMIT + 10);

    advanceSeconds(3);

    assertEquals(26, starting.produce());
  }

  private void leak(int addresses, int seconds) throws IOException {
    for (int second = 0; second < seconds; second++) {
      for (int i = 0; i < LEAKS_PER_S; i++) {
        new Clients("127.0.1." + (1 + leaks++ % addresses)).growTo(1);
      }
      assertEquals(20, busy.produce());
      advanceSeconds(1);
    }
  }

  /** Connections from one address. */
  private final class Clients {
    private final String address;
    private final List<WireClient> connected = new ArrayList<>();

    Clients(String address) {
      this.address = address;
    }

    /** Each new client writes a record. Stops at a refusal, and returns how many are connected. */
    int growTo(int count) {
      try {
        while (connected.size() < count) {
          WireClient client = WireClient.from(address, port);
          if (!isServed(client)) {
            break;
          }
          opened.add(client);
          connected.add(client);
        }
        return connected.size();
      } catch (IOException e) {
        throw new AssertionError(e);
      }
    }

    /** Returns how many clients could write a record. */
    int produce() throws IOException {
      int served = 0;
      for (WireClient client : connected) {
        served += isServed(client) ? 1 : 0;
      }
      return served;
    }

    void close(int count) throws IOException {
      for (int i = 0; i < count; i++) {
        connected.removeLast().close();
      }
    }

    private static boolean isServed(WireClient client) throws IOException {
      try {
        assertEquals(0, client.ask(PRODUCE).error());
        return true;
      } catch (IOException _) {
        client.close();
        return false;
      }
    }
  }
}
