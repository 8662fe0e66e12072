package io.minikafka.app.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClusterAdmissionTest {
  @ParameterizedTest
  @CsvSource({
    "k-1.k-headless.prod.svc:8080, new.example:9092, k-0.k-headless.prod.svc:8080, k.example:9092, true",
    "k-1.k-headless.test.svc:8080, k.example:9092, k-0.k-headless.prod.svc:8080, k.example:9092, false",
    "j-1.j-headless.prod.svc:8080, k.example:9092, k-0.k-headless.prod.svc:8080, k.example:9092, false",
    "b:8080, K.example:9093, a:8080, k.example:9092, true",
    "b:8080, test.example:9092, a:8080, k.example:9092, false",
    "b:8080, b:9092, a:8080, a:9092, true",
    "b:8080, '', a:8080, '', true"
  })
  void addressesShowTheDeployment(
      String admin, String advertised, String otherAdmin, String otherAdvertised, boolean same) {
    assertEquals(same, ClusterAdmission.isSibling(admin, advertised, otherAdmin, otherAdvertised));
  }
}
