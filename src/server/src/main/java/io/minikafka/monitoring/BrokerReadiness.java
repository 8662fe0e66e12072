package io.minikafka.monitoring;

import io.minikafka.coordinator.Status;
import jakarta.enterprise.context.ApplicationScoped;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.eclipse.microprofile.health.HealthCheck;
import org.eclipse.microprofile.health.HealthCheckResponse;
import org.eclipse.microprofile.health.HealthCheckResponseBuilder;
import org.eclipse.microprofile.health.Readiness;

/** Up while the broker serves or is a standby that has caught up, until it stops. Any thread. */
@Readiness
@ApplicationScoped
class BrokerReadiness implements HealthCheck {
  private final NodeStatus node;

  BrokerReadiness(NodeStatus node) {
    this.node = node;
  }

  @Override
  public HealthCheckResponse call() {
    HealthCheckResponseBuilder answer = HealthCheckResponse.named("broker-ready");
    Optional<String> fenced = node.whyFenced();
    if (fenced.isPresent()) {
      return answer.down().withData("reason", fenced.get()).build();
    }
    return switch (node.nodeState()) {
      case NodeState.Starting s -> answer.down().withData("reason", "starting").build();
      case NodeState.Recovering recovering -> down(answer, recovering);
      case NodeState.Serving(int port) ->
          withGroups(
                  answer
                      .up()
                      .withData("port", port)
                      .withData("offlinePartitions", node.offlinePartitions()))
              .build();
      case NodeState.Standby standby -> {
        standby.leader().ifPresent(leader -> answer.withData("leader", leader));
        yield answer.status(standby.ready()).withData("reason", standby.activity()).build();
      }
      case NodeState.Draining d -> answer.down().withData("reason", "draining").build();
      case NodeState.Stopped s -> answer.down().withData("reason", "stopped").build();
      case NodeState.Failed(String reason) -> answer.down().withData("reason", reason).build();
    };
  }

  /** Unavailable groups do not make the broker unready: produce and fetch still work. */
  private HealthCheckResponseBuilder withGroups(HealthCheckResponseBuilder answer) {
    return switch (node.groups()) {
      case Status.Loading l -> answer.withData("groups", "not served: loading the offsets log");
      case Status.Unavailable(String reason) -> answer.withData("groups", "not served: " + reason);
      case Status.Stopped s -> answer.withData("groups", "not served: stopped");
      case Status.Serving(Status.Loaded loaded) -> {
        answer.withData("groups", "served");
        yield loaded.missing().isEmpty()
            ? answer
            : answer.withData("offsetsLogDamage", damage(loaded.missing()));
      }
    };
  }

  private static String damage(List<Status.Missing> missing) {
    return missing.stream()
        .map(one ->
            "offsets %d to %d are lost; affected groups: %s"
                .formatted(one.from(), one.to() - 1, String.join(" ", one.groups())))
        .collect(Collectors.joining("; "));
  }

  /** A DOWN response with the progress of recovery. */
  static HealthCheckResponse down(
      HealthCheckResponseBuilder answer, NodeState.Recovering recovering) {
    return answer
        .down()
        .withData("reason", "recovering")
        .withData("partitionsOpened", recovering.opened())
        .withData("partitions", recovering.total())
        .build();
  }
}
