package io.minikafka.console.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.nimbusds.oauth2.sdk.token.RefreshToken;
import io.grpc.StatusRuntimeException;
import io.minikafka.FreePorts;
import io.minikafka.LogLines;
import io.minikafka.app.security.SsoConfig;
import io.minikafka.app.settings.AllowedHosts;
import io.minikafka.caller.UserGroups;
import io.minikafka.console.sso.Account;
import io.minikafka.frontend.grpc.local.Identity;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SingleSignOnTest {
  @Test
  void thePageAndOneLogLineNameAProviderThatIsDown(@TempDir Path dir) {
    String issuer = "http://127.0.0.1:" + FreePorts.next();
    var config =
        new SsoConfig(
            issuer,
            "console",
            dir.resolve("secret"),
            Optional.empty(),
            Optional.empty(),
            "sub",
            "groups");
    var sso = new SingleSignOn(config, new SiteGuard(new AllowedHosts("")));
    var account =
        new Account(
            "a",
            "a",
            new Identity.Profile("", ""),
            UserGroups.UNKNOWN,
            Duration.ZERO,
            Optional.of(new RefreshToken("token")));
    try (var log = new LogLines(SingleSignOn.class.getName())) {
      for (int i = 0; i < 2; i++) {
        Problem problem =
            Problem.of(
                assertThrows(StatusRuntimeException.class, () -> sso.renew(account, _ -> {})));
        assertEquals("The identity provider cannot be used", problem.title());
        assertEquals(503, problem.status());
        assertTrue(problem.message().contains(issuer), problem.message());
      }
      assertEquals(1, log.lines().size());
      assertTrue(log.lines().getFirst().contains("identity provider " + issuer));
    }
  }
}
