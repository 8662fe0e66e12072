package io.minikafka.frontend.grpc;

import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.rpc.ErrorDetailsProto;
import com.google.rpc.StatusProto;
import grpc.health.v1.HealthGrpc;
import grpc.health.v1.HealthOuterClass;
import grpc.health.v1.HealthOuterClass.HealthCheckRequest;
import grpc.health.v1.HealthOuterClass.HealthCheckResponse;
import grpc.health.v1.HealthOuterClass.HealthCheckResponse.ServingStatus;
import io.grpc.BindableService;
import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.Status;
import io.grpc.protobuf.ProtoFileDescriptorSupplier;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import io.minikafka.frontend.grpc.call.CallContext;
import io.minikafka.frontend.http.BrokerAccess;
import io.quarkus.grpc.GrpcService;
import io.quarkus.grpc.runtime.GrpcServerRecorder;
import io.smallrye.mutiny.Multi;
import io.smallrye.mutiny.subscription.Cancellable;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.Duration;

/**
 * {@code grpc.health.v1}: SERVING exactly while the broker is ready. Replaces the Quarkus service,
 * which reports SERVING whenever the HTTP port is open. Runs on event loops.
 */
@GrpcService
public class HealthGrpcService implements BindableService {
  /** Defined by the health protocol, but missing from the classes that Quarkus ships. */
  private static final int SERVICE_UNKNOWN = 3;

  private static final Duration WATCH_INTERVAL = Duration.ofMillis(100);

  /** A request holds only a service name. */
  private static final int MAX_REQUEST_BYTES = 1 << 10;

  private final BrokerAccess broker;

  HealthGrpcService(BrokerAccess broker) {
    this.broker = broker;
  }

  @Override
  public ServerServiceDefinition bindService() {
    var check = bounded(HealthGrpc.getCheckMethod());
    var watch = bounded(HealthGrpc.getWatchMethod());
    return ServerServiceDefinition.builder(
            ServiceDescriptor.newBuilder(HealthGrpc.SERVICE_NAME)
                .setSchemaDescriptor((ProtoFileDescriptorSupplier) HealthGrpcService::schema)
                .addMethod(check)
                .addMethod(watch)
                .build())
        .addMethod(check, ServerCalls.asyncUnaryCall(this::check))
        .addMethod(watch, ServerCalls.asyncServerStreamingCall(this::watch))
        .build();
  }

  /** Anyone may call these, and the server limits a message only before it is decompressed. */
  private static MethodDescriptor<HealthCheckRequest, HealthCheckResponse> bounded(
      MethodDescriptor<HealthCheckRequest, HealthCheckResponse> method) {
    var requests =
        new MethodDescriptor.Marshaller<HealthCheckRequest>() {
          @Override
          public InputStream stream(HealthCheckRequest request) {
            return method.streamRequest(request);
          }

          @Override
          public HealthCheckRequest parse(InputStream in) {
            try {
              // A truncated message is malformed, and the call fails as such.
              return method.parseRequest(
                  new ByteArrayInputStream(in.readNBytes(MAX_REQUEST_BYTES)));
            } catch (IOException e) {
              throw new UncheckedIOException(e);
            }
          }
        };
    return method.toBuilder().setRequestMarshaller(requests).build();
  }

  private void check(HealthCheckRequest request, StreamObserver<HealthCheckResponse> out) {
    HealthCheckResponse response = status(request.getService());
    if (response.getStatusValue() == SERVICE_UNKNOWN) {
      out.onError(
          Status.NOT_FOUND
              .withDescription("unknown service '%s'".formatted(request.getService()))
              .asException());
    } else {
      out.onNext(response);
      out.onCompleted();
    }
  }

  private void watch(HealthCheckRequest request, StreamObserver<HealthCheckResponse> out) {
    Cancellable polling =
        Multi.createFrom()
            .ticks()
            .every(WATCH_INTERVAL)
            .map(tick -> status(request.getService()))
            .skip()
            .repetitions()
            .subscribe()
            .with(out::onNext, out::onError);
    var _ = CallContext.current().cancelled().thenRun(polling::cancel);
  }

  private HealthCheckResponse status(String service) {
    boolean known =
        service.isEmpty()
            || GrpcServerRecorder.getServices().stream()
                .anyMatch(each -> each.definition.getServiceDescriptor().getName().equals(service));
    int status =
        broker.state() instanceof BrokerAccess.State.Serving
            ? ServingStatus.SERVING_VALUE
            : ServingStatus.NOT_SERVING_VALUE;
    return HealthCheckResponse.newBuilder()
        .setStatusValue(known ? status : SERVICE_UNKNOWN)
        .build();
  }

  /**
   * Reflection serves only what some service's schema imports, and grpcurl needs the google.rpc
   * types to print error details. Importing them here keeps proto/ compilable without googleapis.
   */
  private static FileDescriptor schema() {
    FileDescriptor[] imports = {
      HealthOuterClass.getDescriptor(),
      ErrorDetailsProto.getDescriptor(),
      StatusProto.getDescriptor()
    };
    FileDescriptorProto.Builder file =
        FileDescriptorProto.newBuilder().setName("minikafka/reflection_imports.proto");
    for (FileDescriptor imported : imports) {
      file.addDependency(imported.getName());
    }
    try {
      return FileDescriptor.buildFrom(file.build(), imports);
    } catch (DescriptorValidationException e) {
      throw new IllegalStateException(e);
    }
  }
}
