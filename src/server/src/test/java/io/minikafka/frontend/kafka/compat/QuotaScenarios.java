package io.minikafka.frontend.kafka.compat;

import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaAlteration.Op;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.junit.jupiter.api.Test;

/** AlterClientQuotas as operators and declarative tools use it. */
abstract class QuotaScenarios extends Scenarios {
  private static final String PRODUCE = "producer_byte_rate";

  private final String user = "u-" + topic;

  QuotaScenarios(Target target) {
    super(target);
  }

  /** Strimzi sends every user quota in every change. */
  @Test
  void quotasThatAreNotSetCanBeRemovedWhileOneIsSet() throws Exception {
    var entity = Map.of("user", user);
    alter(
            entity,
            new Op(PRODUCE, 1024.0),
            remove("consumer_byte_rate"),
            remove("request_percentage"),
            remove("controller_mutation_rate"))
        .get();
    settles(Map.of(PRODUCE, 1024.0), () -> quotas(entity));
    alter(entity, remove(PRODUCE), remove("no_such_quota")).get();
    settles(Map.of(), () -> quotas(entity));
  }

  @Test
  void removalFromAnotherEntityLeavesTheUsersQuota() throws Exception {
    alter(Map.of("user", user), new Op(PRODUCE, 1024.0)).get();
    alter(Map.of("client-id", user), remove(PRODUCE)).get();
    alter(Map.of("user", user, "client-id", "app"), remove(PRODUCE)).get();
    alter(Map.of("ip", "127.0.0.1"), remove("connection_creation_rate")).get();
    settles(Map.of(PRODUCE, 1024.0), () -> quotas(Map.of("user", user)));
  }

  @Test
  void removalNeedsAValidEntityAndDistinctKeys() throws Exception {
    for (Map<String, String> entity :
        List.of(
            Map.<String, String>of(),
            Map.of("group", user),
            Map.of("client-id", ""),
            Map.of("user", user, "ip", "127.0.0.1"))) {
      assertError(Errors.INVALID_REQUEST, alter(entity, remove(PRODUCE)));
    }
    assertError(
        Errors.INVALID_REQUEST,
        alter(Map.of("user", user), remove("request_percentage"), remove("request_percentage")));
  }

  private static Op remove(String key) {
    return new Op(key, null);
  }

  private Future<Void> alter(Map<String, String> entity, Op... ops) {
    var alteration = new ClientQuotaAlteration(new ClientQuotaEntity(entity), List.of(ops));
    return admin.alterClientQuotas(List.of(alteration)).all();
  }

  private Map<String, Double> quotas(Map<String, String> entity) throws Exception {
    var all = admin.describeClientQuotas(ClientQuotaFilter.all()).entities().get();
    return all.getOrDefault(new ClientQuotaEntity(entity), Map.of());
  }
}
