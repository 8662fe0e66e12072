package io.minikafka.app.security;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HostFilterTest {
  @ParameterizedTest
  @CsvSource({
    "Mozilla/5.0,  ,   ,     ,                   true",
    "curl/8,       en, ,     ,                   true",
    "node,         '', ,     ,                   true",
    "node,         ,   ,     http://example.org, true",
    "node,         *,  cors, ,                   false",
    "Prometheus/3, ,   ,     ,                   false",
    ",             ,   ,     ,                   false"
  })
  void aBrowserIsRecognizedUnderAnyUserAgent(
      String agent, String language, String mode, String origin, boolean browser) {
    Map<String, String> headers = new HashMap<>();
    headers.put("User-Agent", agent);
    headers.put("Accept-Language", language);
    headers.put("Sec-Fetch-Mode", mode);
    headers.put("Origin", origin);
    assertEquals(browser, HostFilter.isBrowser(headers::get));
  }
}
