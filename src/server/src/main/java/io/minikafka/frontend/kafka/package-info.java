/**
 * The Kafka protocol on the data port: framing, bounded decoding and dispatch. The sub-packages
 * hold the handlers. Requests start on the connection's event loop and may complete on any thread.
 *
 * <p>To add an API, after the common steps in docs/internals/contributing.md:
 *
 * <ol>
 *   <li>Implement {@code KafkaHandler} in the API family's package under {@code frontend.kafka}.
 *       {@code CreatePartitionsHandler} is a short example.
 *   <li>Add it, with its versions, to the family's {@code register} method, such as {@code
 *       AdminApis.register}. List a new family in {@code app.KafkaApis}. ApiVersions and the
 *       request metrics follow from this.
 *   <li>Add a case to {@code KafkaRules}. For {@code PER_RESOURCE}, the handler must check each
 *       resource with {@code KafkaCall.access}.
 *   <li>If the request can wait for other clients, add its key to {@code KafkaApi.mayPark}.
 *   <li>Add it to the API list in docs/reference/kafka-differences.md, and update that page's
 *       differences and unsupported features.
 * </ol>
 */
@NullMarked
package io.minikafka.frontend.kafka;

import org.jspecify.annotations.NullMarked;
