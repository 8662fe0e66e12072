package io.minikafka.console.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.grpc.Status;
import io.minikafka.console.ui.Alert;
import io.minikafka.console.ui.Block;
import io.minikafka.console.ui.Dialog;
import io.minikafka.console.ui.Layout;
import io.minikafka.console.ui.Page;
import io.minikafka.console.ui.Response;
import io.minikafka.console.ui.Templates;
import io.minikafka.console.ui.Tone;
import io.minikafka.console.ui.Url;
import io.minikafka.frontend.grpc.local.Identity;
import io.minikafka.text.Printable;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Optional;

/** Turns the response of a view, or a problem, into HTTP. One per request. */
final class Responder {

  private final Exchange exchange;
  private final Shared shared;
  private final boolean hadSession;
  private Optional<Identity> visitor = Optional.empty();
  private Offers offers = Offers.ALL;
  private boolean sendsUpdates;

  /** What all requests use. */
  record Shared(Templates templates, Logins logins, String assetVersion, boolean readOnly) {}

  Responder(Exchange exchange, Shared shared) {
    this.exchange = exchange;
    this.shared = shared;
    this.hadSession = shared.logins.hasSession(exchange);
  }

  void setVisitor(Identity identity, Offers offered) {
    visitor = Optional.of(identity);
    offers = offered;
  }

  /** Whether a script of a page sent the request, and not a navigation. */
  boolean isFromScript() {
    return !exchange.header("HX-Request").isEmpty();
  }

  private boolean isForDialog() {
    return exchange.header("HX-Target").equals("dialog");
  }

  /** Sets the headers and returns the body. Empty for a stream; see {@link #stream}. */
  Optional<byte[]> render(Response response, Url url) {
    return switch (response) {
      case Page page -> html(layout(page));
      case Dialog dialog ->
          html(
              isForDialog()
                  ? dialog.at(url, true)
                  : layout(new Page(dialog.title()).add(dialog.at(url, false))));
      case Response.Part(Block block) -> html(block);
      case Response.Redirect(Url target, String notice, Tone tone) -> {
        if (!notice.isEmpty()) {
          NoticeCookie.set(exchange, tone, notice);
        }
        redirect(target);
        yield Optional.of(new byte[0]);
      }
      case Response.Updates _, Response.Download _ -> Optional.empty();
    };
  }

  private Optional<byte[]> html(Block block) {
    return Optional.of(shared.templates.render(block, offers::includes).getBytes(UTF_8));
  }

  private Layout layout(Page page) {
    Alert notice = isFromScript() ? null : NoticeCookie.take(exchange).orElse(null);
    String user =
        visitor
            .filter(one -> !one.isAnonymous())
            .map(one -> one.profile().name().isEmpty() ? one.name() : one.profile().name())
            .orElse("");
    return new Layout(
        page,
        exchange.path,
        Printable.of(user),
        hadSession,
        shared.readOnly,
        notice,
        shared.assetVersion,
        offers::includes);
  }

  private void redirect(Url target) {
    if (isFromScript()) {
      exchange.setHeader("HX-Redirect", target.toString());
    } else {
      exchange.setStatus(303).setHeader("Location", target.toString());
    }
  }

  /** Sends {@link Response.Updates} or a {@link Response.Download}. */
  void stream(Response response) throws IOException {
    if (response instanceof Response.Updates(var writer)) {
      sendsUpdates = true;
      // Keeps ingress-nginx from holding back the updates.
      exchange.setHeader("X-Accel-Buffering", "no");
      writer.writeTo(update -> {
        checkSession();
        sendUpdate(update);
      });
    } else if (response instanceof Response.Download(String fileName, var writer)) {
      var file = new Attachment(fileName);
      writer.writeTo(file);
      file.begin();
    }
    exchange.end(new byte[0]);
  }

  /** A NUL ends each update. HTML cannot hold one anyway. */
  private void sendUpdate(Block update) throws IOException {
    byte[] frame =
        (shared.templates.render(update, offers::includes).replace('\0', '\uFFFD') + '\0')
            .getBytes(UTF_8);
    exchange.write(frame, 0, frame.length);
  }

  /** A stream is authorized with the groups of its start, so it ends when they change. */
  private void checkSession() {
    if (hadSession
        && !shared
            .logins
            .session(exchange)
            .map(Identity::groups)
            .equals(visitor.map(Identity::groups))) {
      throw Status.UNAUTHENTICATED
          .withDescription("Your session has ended, or your groups have changed.")
          .asRuntimeException();
    }
  }

  void fail(Problem problem) throws IOException {
    if (exchange.hasStarted() && !sendsUpdates) {
      // A proxy that uses HTTP/1.0, as nginx does by default, cannot see the abort.
      byte[] line =
          ("\nERROR: This download is incomplete. " + Printable.of(problem.message()) + "\n")
              .getBytes(UTF_8);
      exchange.write(line, 0, line.length);
      exchange.abort();
      return;
    }
    if (exchange.hasStarted()) {
      sendUpdate(problem.banner());
      exchange.end(new byte[0]);
      return;
    }
    exchange.setStatus(problem.status());
    Block body;
    // The script knows the console's errors from those of a proxy by their HX-Reswap.
    if (isForDialog() && !exchange.isPost()) {
      exchange.setHeader("HX-Reswap", "innerHTML");
      body =
          new Dialog(problem.title(), Url.of(""))
              .error(problem.message())
              .text(problem.hint())
              .at(Url.of(""), true);
    } else if (isFromScript()) {
      exchange.setHeader("HX-Reswap", "none");
      body = problem.banner();
    } else {
      body = layout(new Page(problem.title()).add(problem));
    }
    exchange.end(html(body).orElseThrow());
  }

  /** Sets its headers at the first byte, so that an earlier failure still gets an error page. */
  private final class Attachment extends OutputStream {
    private final String fileName;

    Attachment(String fileName) {
      this.fileName = fileName.replaceAll("[^\\w.-]", "_");
    }

    @Override
    public void write(int b) throws IOException {
      write(new byte[] {(byte) b}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
      checkSession();
      if (length > 0) {
        begin();
        exchange.write(bytes, offset, length);
      }
    }

    void begin() {
      if (!exchange.hasStarted()) {
        exchange
            .setHeader("Content-Type", "application/octet-stream")
            .setHeader("Content-Disposition", "attachment; filename=\"" + fileName + "\"");
      }
    }
  }
}
