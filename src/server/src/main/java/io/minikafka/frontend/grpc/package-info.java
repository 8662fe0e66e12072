/**
 * The gRPC admin services. They translate between messages and calls of the broker, which they
 * reach through {@link io.minikafka.frontend.http.BrokerAccess}. Calls start on event loops; disk
 * access and long listings run on workers.
 *
 * <p>{@code TransactionGrpcService} is a short example. To add a call, after the common steps in
 * docs/internals/contributing.md:
 *
 * <ol>
 *   <li>Declare and comment it in {@code proto/minikafka/admin/v1/x_service.proto}, with its own
 *       messages. A comment that ends with "Required." makes an empty field an error. A change
 *       needs {@code validate_only}.
 *   <li>Implement it in {@code XGrpcService}, through {@code Calls}. Long conversions go into
 *       {@code convert}.
 *   <li>Add its permission to {@code GrpcRules} and docs/reference/security.md.
 *   <li>For a change, check in {@code AuditTest} that it is logged with its caller, or say why
 *       {@code FakeBroker} cannot make it.
 *   <li>Construct a new component in {@code ControlPlane}, {@code app.ControlAssembly} and the
 *       tests' {@code FakeBroker}.
 *   <li>For a new service, add its stub to {@code cli.command.AdminOption}. Its class needs the
 *       annotation {@code GrpcService}, and its proto file must generate {@code XServiceProto}.
 * </ol>
 */
@NullMarked
package io.minikafka.frontend.grpc;

import org.jspecify.annotations.NullMarked;
