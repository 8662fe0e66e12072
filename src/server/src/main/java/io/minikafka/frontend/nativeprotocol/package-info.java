/**
 * The native protocol on the data port: request framing and handlers. Called on event loops; never
 * blocks.
 *
 * <p>To add an API or version, after the common steps in docs/internals/contributing.md:
 *
 * <ol>
 *   <li>In {@code protocol}, add the {@code Api} constant or raise its highest version. Define the
 *       request and response records and a {@code Call}, as in {@code InitProducer}. The layout of
 *       a released version never changes.
 *   <li>Add the {@code Call} to {@code protocol.Calls}. Widen its {@code TABLE} for a version above
 *       3.
 *   <li>Write a handler in {@code frontend.nativeprotocol}, register it in {@code
 *       RequestDispatcher}, and add a case to {@code NativeRules}.
 *   <li>Add a request and a response to {@code FrameExamples}, and their hex dumps to {@code
 *       src/test-data/golden}, named like {@code v1-init-producer-request.hex}.
 *   <li>In docs/internals/native-protocol.md, update the API table, and add a {@code layout} block
 *       and a link to each dump.
 *   <li>Add the request to {@code client.BrokerApi}. During a rolling upgrade, a broker of the last
 *       release responds with UNKNOWN_API.
 * </ol>
 */
@NullMarked
package io.minikafka.frontend.nativeprotocol;

import org.jspecify.annotations.NullMarked;
