package io.minikafka.frontend.grpc;

import com.google.protobuf.Message;
import io.minikafka.admin.v1.RecordService;
import io.minikafka.admin.v1.RecordServiceProduceRequest;
import io.minikafka.admin.v1.RecordServiceProduceResponse;
import io.minikafka.admin.v1.RecordServiceReadRequest;
import io.minikafka.admin.v1.RecordServiceReadResponse;
import io.minikafka.admin.v1.RecordServiceResendRequest;
import io.minikafka.admin.v1.RecordServiceResendResponse;
import io.minikafka.admin.v1.RecordServiceSearchRequest;
import io.minikafka.admin.v1.RecordServiceSearchResponse;
import io.minikafka.broker.ControlPlane;
import io.minikafka.broker.api.Feed;
import io.minikafka.broker.records.scan.Location;
import io.minikafka.caller.Caller;
import io.minikafka.frontend.grpc.call.Calls;
import io.minikafka.frontend.grpc.call.ThrottledFeed;
import io.minikafka.frontend.grpc.convert.RecordMessages;
import io.minikafka.frontend.grpc.convert.SearchRequests;
import io.minikafka.frontend.http.BrokerAccess;
import io.minikafka.result.Result;
import io.quarkus.grpc.GrpcService;
import io.smallrye.common.annotation.Blocking;
import io.smallrye.mutiny.Multi;
import io.smallrye.mutiny.Uni;
import java.util.function.BiFunction;
import java.util.function.Function;

/** Implements {@code minikafka.admin.v1.RecordService}. */
@GrpcService
public class RecordGrpcService implements RecordService {
  private final Calls calls;

  RecordGrpcService(BrokerAccess broker) {
    this.calls = new Calls("RecordService", broker);
  }

  /** Starts on a worker, because it compiles patterns and may visit thousands of partitions. */
  @Override
  @Blocking
  public Multi<RecordServiceSearchResponse> search(RecordServiceSearchRequest request) {
    return stream(
        (controls, caller) ->
            SearchRequests.parse(request)
                .flatMap(search -> controls.records().search(caller, search)),
        RecordMessages::page);
  }

  @Override
  public Multi<RecordServiceReadResponse> read(RecordServiceReadRequest request) {
    var at = new Location(request.getTopic(), request.getPartition(), request.getOffset());
    return stream(
        (controls, caller) ->
            SearchRequests.parse(request)
                .flatMap(display -> controls.records().read(caller, at, display)),
        RecordMessages::pieces);
  }

  private <T, M extends Message> Multi<M> stream(
      BiFunction<ControlPlane, Caller, Result<Feed<T>>> start, Function<T, M> encode) {
    return calls.stream(
        (controls, caller) ->
            start
                .apply(controls, caller)
                .<Feed<M>>map(feed ->
                    new ThrottledFeed<>(
                        feed, encode, controls.security().quotas().fetch(), caller.principal())),
        Function.identity());
  }

  @Override
  public Uni<RecordServiceProduceResponse> produce(RecordServiceProduceRequest request) {
    return calls.ask(
        (controls, caller) -> new ProduceCalls(controls, caller).produce(request),
        field -> field.replaceFirst("^records", "record"),
        Function.identity());
  }

  /** Starts on a worker, as a search does. */
  @Override
  @Blocking
  public Uni<RecordServiceResendResponse> resend(RecordServiceResendRequest request) {
    return calls.ask(
        (controls, caller) -> new ProduceCalls(controls, caller).resend(request),
        Function.identity());
  }
}
