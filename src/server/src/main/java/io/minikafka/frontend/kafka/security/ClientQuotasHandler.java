package io.minikafka.frontend.kafka.security;

import io.minikafka.frontend.kafka.ApiTable;
import io.minikafka.frontend.kafka.KafkaBroker;
import io.minikafka.frontend.kafka.KafkaCall;
import io.minikafka.frontend.kafka.KafkaErrors;
import io.minikafka.frontend.kafka.admin.RequestItems;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Echo;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import io.minikafka.security.quota.Quota;
import io.minikafka.security.quota.Quotas;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.kafka.common.message.AlterClientQuotasRequestData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData.EntityData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData.EntryData;
import org.apache.kafka.common.message.AlterClientQuotasResponseData;
import org.apache.kafka.common.message.DescribeClientQuotasRequestData;
import org.apache.kafka.common.message.DescribeClientQuotasRequestData.ComponentData;
import org.apache.kafka.common.message.DescribeClientQuotasResponseData;
import org.apache.kafka.common.message.DescribeClientQuotasResponseData.ValueData;
import org.apache.kafka.common.protocol.Errors;

/** DescribeClientQuotas and AlterClientQuotas, for the byte rates of users. */
public final class ClientQuotasHandler {
  private static final String USER = "user";
  private static final String CLIENT_ID = "client-id";
  private static final String IP = "ip";
  private static final Set<String> ENTITY_TYPES = Set.of(USER, CLIENT_ID, IP);

  /** The sorted combinations of entity types that Kafka allows. */
  private static final Set<List<String>> ENTITIES =
      Set.of(List.of(USER), List.of(CLIENT_ID), List.of(CLIENT_ID, USER), List.of(IP));

  private static final String PRODUCE = "producer_byte_rate";
  private static final String FETCH = "consumer_byte_rate";
  private static final byte MATCH_EXACT = 0;
  private static final byte MATCH_DEFAULT = 1;
  private static final byte MATCH_ANY = 2;

  private final Quotas quotas;

  private ClientQuotasHandler(Quotas quotas) {
    this.quotas = quotas;
  }

  public static void register(ApiTable table, KafkaBroker broker) {
    var handler = new ClientQuotasHandler(broker.data().security().quotas());
    table.add(DescribeClientQuotasRequestData::new, 0, 1, handler::describe);
    table.add(AlterClientQuotasRequestData::new, 0, 1, handler::alter);
  }

  private void describe(DescribeClientQuotasRequestData request, KafkaCall call) {
    List<ComponentData> filter = request.components();
    var response = new DescribeClientQuotasResponseData().setErrorMessage(null);
    if (!filter.stream().allMatch(ClientQuotasHandler::isValid)
        || filter.stream().map(ComponentData::entityType).distinct().count() < filter.size()) {
      response
          .setErrorCode(Errors.INVALID_REQUEST.code())
          .setErrorMessage("The filter has an unknown or repeated entity type, or an invalid match")
          .setEntries(null);
    } else if (!request.strict() || !filter.isEmpty()) {
      response.setEntries(
          quotas.list().stream()
              .filter(quota -> filter.stream().allMatch(component -> matches(component, quota)))
              .map(ClientQuotasHandler::described)
              .toList());
    }
    call.respond(response);
  }

  private static boolean isValid(ComponentData component) {
    return ENTITY_TYPES.contains(component.entityType())
        && switch (component.matchType()) {
          case MATCH_EXACT -> component.match() != null;
          case MATCH_DEFAULT, MATCH_ANY -> component.match() == null;
          default -> false;
        };
  }

  private static boolean matches(ComponentData component, Quota quota) {
    return component.entityType().equals(USER)
        && switch (component.matchType()) {
          case MATCH_EXACT -> !quota.isDefault() && quota.principal().equals(component.match());
          case MATCH_DEFAULT -> quota.isDefault();
          default -> true;
        };
  }

  private static DescribeClientQuotasResponseData.EntryData described(Quota quota) {
    var entity =
        new DescribeClientQuotasResponseData.EntityData()
            .setEntityType(USER)
            .setEntityName(quota.isDefault() ? null : quota.principal());
    var values =
        Stream.of(
            new ValueData().setKey(PRODUCE).setValue((double) quota.produceRate()),
            new ValueData().setKey(FETCH).setValue((double) quota.fetchRate()));
    return new DescribeClientQuotasResponseData.EntryData()
        .setEntity(List.of(entity))
        .setValues(values.filter(value -> value.value() > 0).toList());
  }

  private void alter(AlterClientQuotasRequestData request, KafkaCall call) {
    call.respond(
        RequestItems.inOrder(
                request.entries(),
                entry ->
                    alter(entry, request.validateOnly(), call)
                        .thenApply(result -> altered(entry, result, call)))
            .thenApply(new AlterClientQuotasResponseData()::setEntries));
  }

  private CompletableFuture<? extends Result<?>> alter(
      EntryData entry, boolean validateOnly, KafkaCall call) {
    Optional<String> problem = checkEntity(entry).or(() -> checkOps(entry));
    if (problem.isPresent()) {
      return Result.refusedFuture(BrokerError.INVALID_REQUEST, problem.get());
    }
    if (!isUser(entry)) {
      return CompletableFuture.completedFuture(Result.done(entry));
    }
    var change =
        new Quotas.Change(
            Optional.ofNullable(entry.entity().getFirst().entityName()),
            rate(entry, PRODUCE),
            rate(entry, FETCH));
    return quotas.alter(call.caller(), change, validateOnly);
  }

  private static boolean isUser(EntryData entry) {
    return entry.entity().size() == 1 && entry.entity().getFirst().entityType().equals(USER);
  }

  private static Optional<String> checkEntity(EntryData entry) {
    List<String> types = entry.entity().stream().map(EntityData::entityType).sorted().toList();
    if (!ENTITIES.contains(types)) {
      return Optional.of("An entity is a user, a client-id, both of them, or an ip");
    }
    return entry.entity().stream().anyMatch(entity -> "".equals(entity.entityName()))
        ? Optional.of("An entity name must not be empty")
        : Optional.empty();
  }

  /** As in Kafka, removing a quota that is not set succeeds. An unsupported one is never set. */
  private static Optional<String> checkOps(EntryData entry) {
    Set<String> keys = new HashSet<>();
    for (var op : entry.ops()) {
      if (!keys.add(op.key())) {
        return Optional.of("Duplicate quota key " + Echo.of(op.key()));
      }
      if (op.remove()) {
        continue;
      }
      if (!isUser(entry)) {
        return Optional.of("Only quotas of the entity type 'user' are supported");
      }
      if (!op.key().equals(PRODUCE) && !op.key().equals(FETCH)) {
        return Optional.of(
            "Unsupported quota '%s'; use %s or %s".formatted(Echo.of(op.key()), PRODUCE, FETCH));
      }
      if (op.value() < 1 || op.value() % 1 != 0 || op.value() > (double) Long.MAX_VALUE) {
        return Optional.of(op.key() + " must be a positive whole number");
      }
    }
    return Optional.empty();
  }

  private static OptionalLong rate(EntryData entry, String key) {
    return entry.ops().stream()
        .filter(op -> op.key().equals(key))
        .mapToLong(op -> op.remove() ? 0 : (long) op.value())
        .findFirst();
  }

  private static AlterClientQuotasResponseData.EntryData altered(
      EntryData entry, Result<?> result, KafkaCall call) {
    var altered = new AlterClientQuotasResponseData.EntryData().setErrorMessage(null);
    for (var entity : entry.entity()) {
      altered
          .entity()
          .add(
              new AlterClientQuotasResponseData.EntityData()
                  .setEntityType(entity.entityType())
                  .setEntityName(entity.entityName()));
    }
    if (result instanceof Result.Refused<?>(Refusal why)) {
      altered
          .setErrorCode(call.noteError(KafkaErrors.of(why.error())))
          .setErrorMessage(why.message());
    }
    return altered;
  }
}
