package io.minikafka.frontend.kafka.security;

import io.minikafka.caller.Caller;
import io.minikafka.frontend.kafka.ApiTable;
import io.minikafka.frontend.kafka.KafkaBroker;
import io.minikafka.frontend.kafka.KafkaCall;
import io.minikafka.frontend.kafka.KafkaErrors;
import io.minikafka.frontend.kafka.admin.RequestItems;
import io.minikafka.protocol.Scram;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import io.minikafka.security.login.ScramCredential;
import io.minikafka.security.login.User;
import io.minikafka.security.login.Users;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData.ScramCredentialDeletion;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData.ScramCredentialUpsertion;
import org.apache.kafka.common.message.AlterUserScramCredentialsResponseData;
import org.apache.kafka.common.message.AlterUserScramCredentialsResponseData.AlterUserScramCredentialsResult;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData.UserName;
import org.apache.kafka.common.message.DescribeUserScramCredentialsResponseData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsResponseData.CredentialInfo;
import org.apache.kafka.common.message.DescribeUserScramCredentialsResponseData.DescribeUserScramCredentialsResult;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;

/** DescribeUserScramCredentials and AlterUserScramCredentials. */
public final class ScramCredentialsHandler {
  /** Kafka numbers the mechanisms from 1. */
  private static final List<Scram> MECHANISMS = List.of(Scram.SHA_256, Scram.SHA_512);

  private static final int MAX_SALT_BYTES = 256;

  private final Users users;

  private ScramCredentialsHandler(Users users) {
    this.users = users;
  }

  public static void register(ApiTable table, KafkaBroker broker) {
    var handler = new ScramCredentialsHandler(broker.data().security().users());
    table.add(DescribeUserScramCredentialsRequestData::new, 0, 0, handler::describe);
    table.add(AlterUserScramCredentialsRequestData::new, 0, 0, handler::alter);
  }

  private void describe(DescribeUserScramCredentialsRequestData request, KafkaCall call) {
    Stream<String> names =
        request.users() == null || request.users().isEmpty()
            ? users.list().stream().map(User::name)
            : request.users().stream().map(UserName::name);
    Map<String, DescribeUserScramCredentialsResult> results = new LinkedHashMap<>();
    names.forEach(name ->
        results.merge(
            name,
            description(name),
            (_, _) -> notDescribed(name, Errors.DUPLICATE_RESOURCE, "The user is listed twice")));
    call.respond(
        new DescribeUserScramCredentialsResponseData().setResults(List.copyOf(results.values())));
  }

  private DescribeUserScramCredentialsResult description(String name) {
    Optional<User> user = users.find(name);
    if (user.isEmpty()) {
      return notDescribed(name, Errors.RESOURCE_NOT_FOUND, "The user does not exist");
    }
    var result = new DescribeUserScramCredentialsResult().setUser(name);
    for (ScramCredential credential : user.get().credentials()) {
      result
          .credentialInfos()
          .add(
              new CredentialInfo()
                  .setMechanism((byte) (MECHANISMS.indexOf(credential.scram()) + 1))
                  .setIterations(credential.iterations()));
    }
    result.credentialInfos().sort(Comparator.comparingInt(CredentialInfo::mechanism));
    return result;
  }

  private static DescribeUserScramCredentialsResult notDescribed(
      String name, Errors error, String message) {
    return new DescribeUserScramCredentialsResult()
        .setUser(name)
        .setErrorCode(error.code())
        .setErrorMessage(message);
  }

  private void alter(AlterUserScramCredentialsRequestData request, KafkaCall call) {
    Map<String, Supplier<CompletableFuture<ApiError>>> changes = new LinkedHashMap<>();
    Supplier<CompletableFuture<ApiError>> duplicate =
        () -> refuse(Errors.DUPLICATE_RESOURCE, "A request can alter only one credential per user");
    request
        .deletions()
        .forEach(item ->
            changes.merge(item.name(), () -> delete(item, call.caller()), (_, _) -> duplicate));
    request
        .upsertions()
        .forEach(item ->
            changes.merge(item.name(), () -> upsert(item, call.caller()), (_, _) -> duplicate));
    call.respond(
        RequestItems.inOrder(
                changes.entrySet(),
                change ->
                    change
                        .getValue()
                        .get()
                        .thenApply(error ->
                            new AlterUserScramCredentialsResult()
                                .setUser(change.getKey())
                                .setErrorCode(call.noteError(error.error()))
                                .setErrorMessage(error.message())))
            .thenApply(new AlterUserScramCredentialsResponseData()::setResults));
  }

  private CompletableFuture<ApiError> delete(ScramCredentialDeletion item, Caller caller) {
    return withMechanism(
        item.mechanism(),
        scram ->
            users
                .deleteCredential(caller, item.name(), scram)
                .thenApply(ScramCredentialsHandler::error));
  }

  private CompletableFuture<ApiError> upsert(ScramCredentialUpsertion item, Caller caller) {
    return withMechanism(
        item.mechanism(),
        scram -> {
          if (item.iterations() < Scram.MIN_ITERATIONS
              || item.iterations() > Scram.MAX_ITERATIONS) {
            return refuse(
                Errors.UNACCEPTABLE_CREDENTIAL,
                "Iterations must be %d to %d"
                    .formatted(Scram.MIN_ITERATIONS, Scram.MAX_ITERATIONS));
          }
          if (item.salt().length == 0
              || item.salt().length > MAX_SALT_BYTES
              || item.saltedPassword().length != scram.keyBytes()) {
            return refuse(
                Errors.UNACCEPTABLE_CREDENTIAL,
                "The salt must have 1 to %d bytes and the salted password %d"
                    .formatted(MAX_SALT_BYTES, scram.keyBytes()));
          }
          var credential =
              ScramCredential.of(scram, item.iterations(), item.salt(), item.saltedPassword());
          return users
              .setCredential(caller, item.name(), credential)
              .thenApply(ScramCredentialsHandler::error);
        });
  }

  private static CompletableFuture<ApiError> withMechanism(
      byte number, Function<Scram, CompletableFuture<ApiError>> change) {
    return number >= 1 && number <= MECHANISMS.size()
        ? change.apply(MECHANISMS.get(number - 1))
        : refuse(Errors.UNSUPPORTED_SASL_MECHANISM, "Unknown SCRAM mechanism");
  }

  private static CompletableFuture<ApiError> refuse(Errors error, String message) {
    return CompletableFuture.completedFuture(new ApiError(error, message));
  }

  private static ApiError error(Result<String> result) {
    if (!(result instanceof Result.Refused<String>(Refusal refusal))) {
      return ApiError.NONE;
    }
    Errors error =
        refusal.error() == BrokerError.INVALID_REQUEST
            ? Errors.UNACCEPTABLE_CREDENTIAL
            : KafkaErrors.of(refusal.error());
    return new ApiError(error, refusal.message());
  }
}
