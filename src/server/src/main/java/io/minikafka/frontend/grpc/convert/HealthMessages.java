package io.minikafka.frontend.grpc.convert;

import io.minikafka.admin.v1.BrokerServiceDescribeHealthResponse;
import io.minikafka.admin.v1.HealthSeverity;
import io.minikafka.broker.HealthSources;
import io.minikafka.broker.health.Finding;
import io.minikafka.broker.health.HealthReport;
import java.util.List;

/** Converts the results of the health checks to their messages. */
public final class HealthMessages {
  private HealthMessages() {}

  public static BrokerServiceDescribeHealthResponse report(
      HealthReport report, List<HealthSources.Listener> listeners) {
    var response = BrokerServiceDescribeHealthResponse.newBuilder();
    for (Finding one : report.findings()) {
      response
          .addFindingsBuilder()
          .setSeverity(HealthSeverity.valueOf("HEALTH_SEVERITY_" + one.severity().name()))
          .setCheck(one.check().id())
          .setResource(one.resource())
          .setMessage(one.message())
          .setFix(one.fix())
          .setPage(one.page());
    }
    report.passed().forEach(check -> response.addPassedChecks(check.id()));
    for (HealthSources.Listener one : listeners) {
      response
          .addListenersBuilder()
          .setName(one.name())
          .setAddress(one.address())
          .setLoopbackAddress(one.loopbackAddress())
          .setTls(one.tls())
          .setClientCertificateRequired(one.clientCertificateRequired())
          .setClusterId(one.clusterId());
    }
    return response.build();
  }
}
