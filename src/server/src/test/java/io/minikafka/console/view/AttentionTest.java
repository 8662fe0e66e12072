package io.minikafka.console.view;

import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.minikafka.admin.v1.HealthFinding;
import io.minikafka.broker.health.Check;
import io.minikafka.console.http.Offers;
import io.minikafka.console.http.Request;
import io.minikafka.console.ui.Link;
import io.minikafka.console.ui.Url;
import java.util.Map;
import org.junit.jupiter.api.Test;

class AttentionTest {
  @Test
  void everyFindingOnTheOverviewHasALink() {
    for (Check check : Check.values()) {
      assertNotNull(link("", check), check.id());
    }
  }

  @Test
  void aPageDoesNotLinkToItself() {
    assertNull(link("broker", Check.CLUSTER));
  }

  private static Link link(String page, Check check) {
    var request = new Request(Url.of(page), "", Map.of(), null, Offers.ALL, false);
    return Attention.link(request, HealthFinding.newBuilder().setCheck(check.id()).build());
  }
}
