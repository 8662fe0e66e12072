package io.minikafka.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.minikafka.membership.node.Certificates;
import io.minikafka.membership.node.Certificates.Use;
import io.minikafka.membership.node.NodeReport;
import io.minikafka.protocol.Pem;
import io.minikafka.security.TestCertificate;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NodeFindingsTest {
  private static Instant january(int day) {
    return Instant.parse("2030-01-%02dT00:00:00Z".formatted(day));
  }

  @Test
  void aCertificateIsAWarningForTwoWeeksAndThenAProblem() {
    var expiries =
        Map.of(
            Use.CLIENT_CA, january(1),
            Use.LISTENER, january(9),
            Use.CLUSTER_CA, january(24),
            Use.CLUSTER, january(25));
    var findings = new NodeFindings(january(10), Map.of(), Map.of("b", expiries));
    assertEquals(
        List.of("the listener certificate of b expired at 2030-01-09T00:00:00Z"),
        findings.problems());
    assertEquals(
        List.of(
            "the cluster CA of b expires at 2030-01-24T00:00:00Z",
            "the client CA of b expired at 2030-01-01T00:00:00Z"),
        findings.warnings());
    assertEquals(Optional.of(january(24)), findings.clusterCertificateExpiry());
  }

  @Test
  void aClockIsAWarningOrAProblemByItsDistance() {
    var offsets = Map.of("a", 2_000L, "b", 4_900L, "c", -31_000L);
    var findings = new NodeFindings(january(1), offsets, Map.of());
    assertEquals(List.of("the clock of b is 5 s ahead of the cluster's time"), findings.warnings());
    assertEquals(List.of("the clock of c is 31 s behind the cluster's time"), findings.problems());
    assertEquals(Optional.of(31_000L), findings.clockSkewMs());
  }

  @Test
  void aReportThatIsNotRenewedDoesNotCount() {
    var report = new NodeReport(100_000, "", Optional.empty(), Map.of());
    assertEquals(Optional.empty(), report.problem(130_000));
    assertEquals(Optional.of("has stopped reporting its health"), report.problem(130_001));
    assertEquals(Optional.of("has stopped reporting its health"), report.problem(0));
  }

  @Test
  void duringARotationTheCaThatSignedTheCertificateCounts(@TempDir Path dir) throws IOException {
    TestCertificate next = TestCertificate.ca(dir, "ca", TestCertificate.EC);
    TestCertificate.openssl(
        dir,
        "req -x509 -nodes -newkey %s -subj /CN=ca -keyout old.key -out old.crt -days 3"
            .formatted(TestCertificate.EC));
    TestCertificate old = new TestCertificate(dir.resolve("old.crt"), dir.resolve("old.key"));
    List<X509Certificate> bundle = read(old, next);
    TestCertificate unrenewed = old.issue("a", 30);
    assertEquals(old.expiry(), Certificates.issuerExpiry(read(unrenewed), bundle));
    assertEquals(next.expiry(), Certificates.issuerExpiry(read(next.issue("b", 30)), bundle));
    assertEquals(old.expiry(), Certificates.chainExpiry(read(unrenewed, old)));

    TestCertificate other = TestCertificate.ca(dir, "other", TestCertificate.EC);
    assertEquals(next.expiry(), Certificates.bundleExpiry(bundle));
    assertEquals(old.expiry(), Certificates.bundleExpiry(read(other, old)));
  }

  private static List<X509Certificate> read(TestCertificate... files) throws IOException {
    List<X509Certificate> all = new ArrayList<>();
    for (TestCertificate file : files) {
      all.addAll(Pem.read(file.cert(), Files::newInputStream).certificates());
    }
    return all;
  }
}
