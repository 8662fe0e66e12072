package io.minikafka.console.http;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.minikafka.app.settings.AllowedHosts;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SiteGuardTest {
  @ParameterizedTest
  @CsvSource({
    "https://kafka.example.org, true",
    "http://kafka.example.org:8080, true",
    "http://localhost:8080, true",
    "http://[::1]:8080, true",
    "https://example.org, false",
    "http://203.0.113.7, false",
    "http://127.0.0.1.example.org, false",
    "https://kafka.example.org@example.org, false",
    "https://kafka.example.org/path, false",
    "https://*, false",
    "null, false"
  })
  void aLoginReturnsOnlyToLoopbackOrANamedHost(String origin, boolean accepted) {
    assertEquals(
        accepted, new SiteGuard(new AllowedHosts("*, kafka.example.org")).isOwnOrigin(origin));
  }

  @ParameterizedTest
  @CsvSource({
    "POST, same-origin, empty, https://proxy.example.org, true",
    "POST, cross-site, document, http://example.org, false",
    "POST, same-site, document, http://broker:3000, false",
    "POST, '', '', http://broker:8080, true",
    "POST, '', '', http://broker:3000, false",
    "POST, '', '', null, false",
    "POST, '', '', '', true",
    "GET, none, document, '', true",
    "GET, cross-site, document, '', true",
    "GET, cross-site, iframe, '', false",
    "GET, cross-site, image, '', false"
  })
  void anotherSiteMayOnlyLinkToAPage(
      String method, String site, String destination, String origin, boolean accepted) {
    var headers = Map.of("Sec-Fetch-Site", site, "Sec-Fetch-Dest", destination, "Origin", origin);
    assertEquals(
        accepted, SiteGuard.acceptsSource(method.equals("POST"), "broker:8080", headers::get));
  }
}
