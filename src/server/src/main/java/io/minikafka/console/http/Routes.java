package io.minikafka.console.http;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.minikafka.console.ui.Dialog;
import io.minikafka.console.ui.Response;
import io.minikafka.console.ui.Url;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;

/**
 * The views by method and path. Paths are relative to {@code /ui/}. Their second segment may be
 * {@code *}, which matches a topic's name.
 */
public final class Routes {
  private final Map<String, Route> routes = new HashMap<>();

  /**
   * @param changes whether a read-only console refuses it at once
   */
  record Route(Function<Request, ? extends Response> view, boolean changes) {}

  record Match(Route route, String name) {}

  public Routes get(String path, Function<Request, Response> view) {
    routes.put("GET " + path, new Route(view, false));
    return this;
  }

  public Routes post(String path, Function<Request, Response> view) {
    routes.put("POST " + path, new Route(view, false));
    return this;
  }

  /**
   * Adds a change: a GET shows its dialog, which posts to {@code submit}. That may first return a
   * {@link Dialog#review}. If it fails, the dialog appears again with the input and the error,
   * unless it is stale; see {@link Dialog#shownAgain}.
   */
  public Routes action(
      String path, Function<Request, Dialog> dialog, Function<Request, Response> submit) {
    routes.put("GET " + path, new Route(dialog, true));
    routes.put("POST " + path, new Route(request -> submit(request, dialog, submit), true));
    return this;
  }

  private static Response submit(
      Request request, Function<Request, Dialog> dialog, Function<Request, Response> submit) {
    if (request.field(Dialog.STEP).equals(Dialog.EDIT)) {
      return dialog.apply(request).shownAgain(request.url(), request.form());
    }
    try {
      return submit.apply(request);
    } catch (StatusRuntimeException e) {
      if (e.getStatus().getCode() == Status.Code.DEADLINE_EXCEEDED) {
        // The dialog would invite a repeat of a change that may still happen.
        throw e;
      }
      return dialog
          .apply(request)
          .shownAgain(request.url(), request.form())
          .error(Problem.of(e).message());
    }
  }

  static Match find(Function<String, Routes> sections, boolean post, String path) {
    String method = post ? "POST " : "GET ";
    String relative = path.startsWith(Url.ROOT) ? path.substring(Url.ROOT.length()) : path;
    String[] segments = relative.split("/", -1);
    Map<String, Route> routes = sections.apply(segments[0]).routes;
    Route route = routes.get(method + relative);
    String name = segments.length > 1 ? segments[1] : "";
    if (route == null && !name.isEmpty()) {
      segments[1] = "*";
      route = routes.get(method + String.join("/", segments));
    }
    if (route == null) {
      throw Status.NOT_FOUND.withDescription("The console has no such page.").asRuntimeException();
    }
    return new Match(route, name);
  }
}
