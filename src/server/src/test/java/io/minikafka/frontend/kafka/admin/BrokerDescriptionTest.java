package io.minikafka.frontend.kafka.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.app.EmbeddedBroker;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The facts from which UIs and operators decide what to enable. */
class BrokerDescriptionTest {
  @TempDir Path directory;

  @Test
  void openBrokerReportsItsVersionAndNoAuthorizer() throws Exception {
    try (var broker = EmbeddedBroker.start(directory);
        Admin admin = broker.admin()) {
      var features = admin.describeFeatures().featureMetadata().get();
      assertTrue(features.supportedFeatures().containsKey("metadata.version"));
      assertEquals(25, features.finalizedFeatures().get("metadata.version").maxVersionLevel());
      Config config = describe(admin);
      assertEquals("4.0-IV3", config.get("inter.broker.protocol.version").value());
      assertEquals("", config.get("authorizer.class.name").value());
      assertEquals("", config.get("sasl.enabled.mechanisms").value());
      assertEquals("classic,consumer", config.get("group.coordinator.rebalance.protocols").value());
      assertEquals(
          Errors.SECURITY_DISABLED,
          AdminFixture.error(admin.describeAcls(AclBindingFilter.ANY).values()));
    }
  }

  @Test
  void securedBrokerReportsItsAuthorizerAndMechanisms() throws Exception {
    Path password = Files.writeString(directory.resolve("password"), "admin-secret");
    try (var broker =
            EmbeddedBroker.start(
                directory.resolve("data"),
                "security.enabled",
                "true",
                "security.admin-password-file",
                password.toString());
        Admin admin =
            broker.admin(
                "security.protocol",
                "SASL_PLAINTEXT",
                "sasl.mechanism",
                "PLAIN",
                "sasl.jaas.config",
                "org.apache.kafka.common.security.plain.PlainLoginModule required"
                    + " username=\"admin\" password=\"admin-secret\";")) {
      assertEquals(
          Errors.NONE, AdminFixture.error(admin.describeAcls(AclBindingFilter.ANY).values()));
      var options = new DescribeClusterOptions().includeAuthorizedOperations(true);
      assertTrue(
          admin.describeCluster(options).authorizedOperations().get().contains(AclOperation.ALTER));
      Config config = describe(admin);
      assertFalse(config.get("authorizer.class.name").value().isEmpty());
      assertEquals(
          "PLAIN,SCRAM-SHA-256,SCRAM-SHA-512", config.get("sasl.enabled.mechanisms").value());
      assertEquals(
          "SASL_PLAINTEXT:SASL_PLAINTEXT", config.get("listener.security.protocol.map").value());
      assertTrue(config.get("advertised.listeners").value().startsWith("SASL_PLAINTEXT://"));
    }
  }

  @Test
  void groupDefaultsAreThoseOfTheSettings() throws Exception {
    String defaults = "share.delivery.count.limit=10,share.session.timeout.ms=3000";
    try (var broker = EmbeddedBroker.start(directory, "group.defaults", defaults);
        Admin admin = broker.admin()) {
      Config config = describe(admin);
      assertEquals("10", config.get("group.share.delivery.count.limit").value());
      assertFalse(config.get("group.share.delivery.count.limit").isDefault());
      assertTrue(config.get("group.share.record.lock.duration.ms").isDefault());
      assertEquals("1000", config.get("group.share.heartbeat.interval.ms").value());
    }
  }

  private static Config describe(Admin admin) throws Exception {
    var node = new ConfigResource(ConfigResource.Type.BROKER, "1");
    return admin.describeConfigs(List.of(node)).all().get().get(node);
  }
}
