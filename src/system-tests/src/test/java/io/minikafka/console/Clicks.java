package io.minikafka.console;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.http.HttpResponse;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** Follows the links and submits the dialogs of pages, over plain HTTP. */
public record Clicks(Visitor visitor) {
  private static final Pattern LINK = Pattern.compile("<a [^>]*?href=\"(/ui/[^\"]*)[^>]*>([^<]*)");
  private static final Pattern DIALOG = Pattern.compile("<form class=\"dialog.*? action=\"(.*?)\"");
  private static final Pattern POSTED =
      Pattern.compile("name=\"([^\"]*)\" value=\"([^\"]*)\"(?! formnovalidate)");

  /**
   * Follows every link from the overview, once for each path, and fails if one is refused.
   *
   * @return the paths
   */
  public Set<String> followAllLinks() {
    Set<String> paths = new TreeSet<>();
    Queue<String> waiting = new ArrayDeque<>(List.of("/ui/"));
    while (!waiting.isEmpty()) {
      String url = waiting.remove();
      if (paths.add(url.replaceFirst("\\?.*", ""))) {
        LINK.matcher(open(url)).results().forEach(link -> waiting.add(text(link, 1)));
      }
    }
    return paths;
  }

  /** The address of a page's first link with this label. */
  public Optional<String> link(String url, String label) {
    return LINK.matcher(open(url))
        .results()
        .filter(link -> text(link, 2).equals(label))
        .map(link -> text(link, 1))
        .findFirst();
  }

  public String open(String url) {
    return body(visitor.get(url));
  }

  /**
   * Submits the dialog of a page with its inputs' values, and returns the response.
   *
   * @param fields further names and values in turn
   */
  public String submit(String page, String... fields) {
    List<String> form = new ArrayList<>();
    POSTED.matcher(page).results().forEach(one -> form.addAll(List.of(text(one, 1), text(one, 2))));
    form.addAll(List.of(fields));
    String action = text(DIALOG.matcher(page).results().findFirst().orElseThrow(), 1);
    return body(visitor.post(action, form.toArray(String[]::new)));
  }

  private static String body(HttpResponse<String> response) {
    assertTrue(response.statusCode() < 400, () -> response.uri() + ": " + response.body());
    return response.body();
  }

  private static String text(MatchResult match, int group) {
    return match.group(group).replace("&amp;", "&");
  }
}
