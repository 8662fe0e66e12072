package io.minikafka.console;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Follows every link and button that the console offers to a browser's user, and completes every
 * dialog with its defaults. The browser fetches and parses the pages without showing them, which is
 * many times faster. Pages come first and deletions last.
 */
final class Tour {
  /** Links that differ only in other parameters, such as the order of a table, count as one. */
  private static final String NAMES = "(group|topic|subject|live)=.*";

  private static final int MAX_DIALOG_STEPS = 4;

  /** Takes a URL, a form's body or null for a GET, and the values for empty fields. */
  private static final String FETCH =
      """
      const [url, body, inputs] = arguments;
      return fetch(url, body == null ? {} : {method: 'POST', body}).then(async response => {
        const text = await response.text();
        const isHtml = response.headers.get('Content-Type').startsWith('text/html');
        const page = new DOMParser().parseFromString(isHtml ? text : '', 'text/html');
        const all = selector => [...page.querySelectorAll(selector)];
        const links = all('a[href^="/ui/"], [data-expand]').map(link => ({
          url: link.dataset.expand ?? link.getAttribute('href'),
          kind: link.matches('[aria-haspopup=dialog]') ? 'DIALOG' : 'PAGE'}));
        const forms = all('main form').flatMap(form => {
          for (const field of form.elements) {
            if (field.type === 'checkbox') field.checked ||= field.required;
            else field.value ||= inputs[field.name] ?? '';
          }
          const buttons = [...form.querySelectorAll('button:not([type=button], [value=edit])')];
          const submitters = form.matches('[data-start]') ? [null] : buttons;
          return submitters.map(button => {
            const action = form.getAttribute('action');
            const values = String(new URLSearchParams(new FormData(form, button)));
            return form.getAttribute('method') === 'post'
              ? {url: action, body: values, kind: form.matches('.dialog') ? 'STEP' : 'FORM'}
              : {url: action + '?' + values, kind: 'PAGE'};
          });
        });
        // A page's other alerts are about the broker's health, and not about the request.
        const errors = all(text.includes('\\0') ? '.alert.bad' : '.dialog [role=alert], #notice.bad');
        const shown = (response.ok ? errors : all('main')).map(one => one.textContent).join(' ');
        return {
          refusal: response.ok && !shown ? '' : response.status + ' ' + shown.replace(/\\s+/g, ' '),
          controls: [...links, ...forms]};
      });
      """;

  private enum Kind {
    PAGE,
    FORM,
    DIALOG,
    /** The next step of the dialog that is open. */
    STEP
  }

  private record Control(Kind kind, String url, String body) {
    /** Such as {@code groups/reset?group=billing}. */
    String name() {
      String[] parts = url.substring("/ui/".length()).split("\\?", 2);
      String names =
          Stream.of(parts.length > 1 ? parts[1].split("&", -1) : new String[0])
              .filter(parameter -> parameter.matches(NAMES) && !parameter.endsWith("="))
              .collect(Collectors.joining("&"));
      return (kind == Kind.FORM ? "POST " : "") + parts[0] + (names.isEmpty() ? "" : "?" + names);
    }

    /** A reset would hide that an undo was offered wrongly, and most actions need a topic. */
    int rank() {
      if (kind != Kind.DIALOG) {
        return 0;
      }
      if (url.contains("/undo")) {
        return 1;
      }
      if (url.matches("/ui/topics/[^/]*/delete")) {
        return 4;
      }
      return url.contains("/delete") ? 3 : 2;
    }
  }

  /** A control, and the page that had it. */
  private record Offer(Control control, Control page, int number) {}

  private record Result(String refusal, List<Control> controls) {}

  private final Browser browser;
  private final Map<String, Map<String, String>> inputs;
  private final Set<String> seen = new HashSet<>();
  private final Queue<Offer> waiting =
      new PriorityQueue<>(
          Comparator.comparingInt((Offer offer) -> offer.control.rank())
              .thenComparingInt(Offer::number));

  final Set<String> pages = new TreeSet<>();
  final Set<String> dialogs = new TreeSet<>();
  final List<String> refusals = new ArrayList<>();

  /**
   * @param inputs by the end of a dialog's path, what to type into the fields without a default
   */
  Tour(Browser browser, Map<String, Map<String, String>> inputs) {
    this.browser = browser;
    this.inputs = inputs;
  }

  Tour take() {
    var start = new Control(Kind.PAGE, "/ui/", null);
    waiting.add(new Offer(start, start, 0));
    while (!waiting.isEmpty()) {
      Offer offer = waiting.remove();
      if (offer.control.kind == Kind.DIALOG) {
        // Earlier actions may have changed the page, or deleted its subject.
        fetch(offer.page).controls.stream()
            .filter(control -> control.name().equals(offer.control.name()))
            .findFirst()
            .ifPresent(control -> complete(control, offer.page));
      } else if (dialogs.isEmpty()) {
        pages.add(offer.control.name());
        queue(follow(offer.control, offer.page), offer.control);
      }
    }
    return this;
  }

  private void complete(Control dialog, Control page) {
    dialogs.add(dialog.name());
    Result result = follow(dialog, page);
    for (int step = 0; step < MAX_DIALOG_STEPS && result.refusal.isEmpty(); step++) {
      var next = result.controls.stream().filter(one -> one.kind == Kind.STEP).findFirst();
      if (next.isEmpty()) {
        // An action can lead to another one, such as its undo.
        queue(result, page);
        return;
      }
      result = follow(next.get(), page);
    }
    if (result.refusal.isEmpty()) {
      refusals.add(dialog.name() + " does not end");
    }
  }

  private void queue(Result result, Control page) {
    for (Control control : result.controls) {
      if (seen.add(control.name())) {
        waiting.add(new Offer(control, page, seen.size()));
      }
    }
  }

  private Result follow(Control control, Control page) {
    Result result = fetch(control);
    if (!result.refusal.isEmpty()) {
      refusals.add("%s, from %s: %s".formatted(control.url, page.url, result.refusal));
    }
    return result;
  }

  @SuppressWarnings("unchecked")
  private Result fetch(Control control) {
    String path = control.url.replaceFirst("\\?.*", "");
    Map<String, String> typed =
        inputs.entrySet().stream()
            .filter(entry -> path.endsWith(entry.getKey()))
            .map(Map.Entry::getValue)
            .findFirst()
            .orElse(Map.of());
    var result = (Map<String, Object>) browser.script(FETCH, control.url, control.body, typed);
    return new Result(
        (String) result.get("refusal"),
        ((List<Map<String, String>>) result.get("controls"))
            .stream()
                .map(one ->
                    new Control(Kind.valueOf(one.get("kind")), one.get("url"), one.get("body")))
                .toList());
  }
}
