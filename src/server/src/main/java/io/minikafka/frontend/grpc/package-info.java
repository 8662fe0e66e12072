/**
 * The gRPC admin services. They translate between messages and calls of the broker, which they
 * reach through {@link io.minikafka.frontend.grpc.BrokerAccess}. Calls start on event loops; disk
 * access and long listings run on workers.
 *
 * <p>To add a call, after the common steps in docs/internals/contributing.md:
 *
 * <ol>
 *   <li>Declare and comment it in {@code proto/}, with its own request and response messages, named
 *       like {@code TopicServiceCreateRequest}. Unless its name starts with List, Describe, Watch,
 *       Verify, Tail, Search, Read, Encode or Plan, it counts as a change and needs {@code
 *       validate_only}.
 *   <li>Implement it in the service's class in {@code frontend.grpc}, through {@code Calls}, which
 *       reaches the broker's {@code ControlPlane}. {@code TransactionGrpcService} is a short
 *       example.
 *   <li>Add a case to {@code GrpcRules}. List the fields that name its target in {@code
 *       RequiredFields}, and all required fields in {@code EveryServiceTest.NEEDED}.
 *   <li>Log a change with its caller, and add it to {@code AuditTest}, or list it there with the
 *       reason why {@code FakeBroker} cannot make it.
 *   <li>Describe it in docs/operate/grpcurl.md. A new service also needs a {@code @GrpcService}
 *       class, a line in that page's list of services and, if the CLI prints its fields, an entry
 *       in {@code JsonNamesTest} and a method in {@code AdminOption}. Its file {@code
 *       x_service.proto} must generate {@code XServiceProto}. Add the permission to
 *       docs/operate/security.md.
 * </ol>
 */
@NullMarked
package io.minikafka.frontend.grpc;

import org.jspecify.annotations.NullMarked;
