package io.minikafka.it.isolation;

import static io.minikafka.it.isolation.SmallSecureBroker.EMPTY;
import static io.minikafka.it.isolation.SmallSecureBroker.FAULTY;
import static io.minikafka.it.isolation.SmallSecureBroker.HEALTHY;
import static io.minikafka.it.isolation.SmallSecureBroker.LARGE;
import static io.minikafka.security.TestAcls.PASSWORD;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.CookieManager;
import java.net.Socket;
import java.net.http.HttpClient;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Scripts that send the requests of a browser. */
final class ConsoleClients extends HttpClients {
  private static final String FORM = "user=%s&password=%s";
  private static final Pattern COOKIE = Pattern.compile("(?i)\r\nset-cookie: ([^;]*)");

  /** The faulty user's newest session. Each login starts one. */
  private volatile String cookie = "";

  ConsoleClients(SmallSecureBroker broker) {
    super(broker);
  }

  @Override
  public String mainPackage() {
    return "console";
  }

  /** Opens a page, and lists records, which is a streaming response. */
  @Override
  public Application connect() throws Exception {
    HttpClient http = broker.httpClient().cookieHandler(new CookieManager()).build();
    expect(303, http, post("/ui/login", FORM.formatted(HEALTHY, PASSWORD)));
    return new Application(
        () -> {
          expect(200, http, post("/ui/topics", "").GET());
          String records =
              expect(200, http, post("/ui/topics/backlog/records", "partition=0")).body();
          assertTrue(records.contains("/records/detail"), records);
        },
        http::shutdownNow);
  }

  @Override
  public Optional<Crowd> misbehave(Misbehaviour mistake) {
    return switch (mistake) {
      case WRONG_PASSWORD -> wrongPassword();
      case SLOW_SENDERS -> slowSenders();
      case SLOW_READERS -> slowReaders();
      case LEAKED_CONNECTIONS -> leakedConnections();
      // A live tail polls instead of waiting, and no page hands out work.
      case IDLE_WAITS, UNACKNOWLEDGED_WORK -> Optional.empty();
    };
  }

  @Override
  boolean logIn(Socket socket, String password) throws IOException {
    socket
        .getOutputStream()
        .write(request("POST /ui/login", "Accept: */*", FORM.formatted(FAULTY, password)));
    Matcher session = COOKIE.matcher(readResponse(socket));
    if (!session.find()) {
      return false;
    }
    cookie = "Cookie: " + session.group(1);
    return true;
  }

  @Override
  byte[] upload() {
    return request(
        "POST /ui/topics/" + EMPTY + "/records", cookie, "padding=" + "x".repeat(200_000));
  }

  @Override
  byte[] download(int client) {
    return request("GET /ui/topics/" + LARGE + "/records/bytes?partition=0&offset=0", cookie, "");
  }
}
