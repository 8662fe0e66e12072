/**
 * The web console under {@code /ui/}. {@code http} handles requests, {@code view}, {@code records},
 * {@code jobs} and {@code security} have the pages and actions, and {@code ui} has the parts that
 * they are made of. {@code sso} is the client of an identity provider. All data comes from the gRPC
 * admin services, through {@link io.minikafka.frontend.grpc.local.LocalChannels}. The services
 * enforce the ACLs, and {@link io.minikafka.console.http.Offers} leaves out the links that they
 * would refuse.
 *
 * <p>A confirmation does what its dialog showed, or is refused: the dialog carries a precondition
 * or the whole call ({@code Dialog.previewed}), and {@code Submissions} ignores a repeat. After a
 * stale preview, {@code Dialog.shownAgain} offers only a new one.
 *
 * <p>Each request runs on a virtual thread, which must never be interrupted: service methods run on
 * it too. Only {@link io.minikafka.console.ConsoleRoutes} is loaded before the first request.
 *
 * <p>To add a view, write a method from {@code Request} to {@code Response} and register it in
 * {@link io.minikafka.console.Views}. Name its admin call in {@code Offers}. A new {@code Block}
 * needs a template in {@code templates/}.
 */
@org.jspecify.annotations.NullMarked
package io.minikafka.console;
