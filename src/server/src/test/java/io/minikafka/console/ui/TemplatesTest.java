package io.minikafka.console.ui;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Timestamp;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

class TemplatesTest {
  private static final String TEXT = "\"'><evil>{title}";
  private static final Url URL = Url.of("groups").with("q", "evil").with(TEXT, TEXT);

  private final Templates templates = new Templates();

  @Test
  void textStaysTextInEveryPart() {
    Dialog dialog =
        new Dialog(TEXT, URL)
            .text(TEXT)
            .add(Field.text("a", TEXT).filledWith(TEXT).explained(TEXT))
            .add(Field.lines("b", TEXT).filledWith(TEXT))
            .add(Field.select("c", TEXT).option(TEXT, TEXT))
            .add(Field.checkbox("d", TEXT).onlyIf("c", TEXT))
            .review(Map.of(TEXT, TEXT))
            .command(TEXT)
            .error(TEXT)
            .destroy(TEXT);
    var times = List.of(Timestamp.getDefaultInstance(), Timestamp.getDefaultInstance());
    Page page =
        new Page(TEXT)
            .under(TEXT, URL)
            .tab(TEXT, URL)
            .badge(Cell.badge(TEXT, Tone.BAD))
            .action(Link.action(TEXT, URL))
            .add(Facts.tiles().add(TEXT, Cell.code(TEXT), TEXT))
            .add(Facts.list(TEXT).add(TEXT, Cell.time(times.getFirst())))
            .add(Region.row("r", new Alert(Tone.BAD, TEXT, Link.to(TEXT, URL))))
            .add(Chart.of(TEXT, "count", times, time -> time).line(TEXT, _ -> 1))
            .add(
                new Table<>("rows", List.of(TEXT))
                    .text(TEXT, row -> Cell.text(row).linkedTo(URL))
                    .actions(_ -> Cell.actions(Link.action(TEXT, URL)))
                    .paged(URL))
            .add(dialog.at(URL, true));

    String html =
        templates.render(
            new Layout(page, "/ui/", TEXT, true, true, new Alert(Tone.GOOD, TEXT), "1", _ -> true));

    assertFalse(html.contains("<evil") || html.contains("\"'"), html);
    assertTrue(html.contains("<h1 id=\"title\">&quot;&#39;&gt;&lt;evil&gt;{title}</h1>"), html);
  }

  @Test
  void unknownValuesSortLastInBothDirections() {
    assertEquals(List.of("9", "1,000", "–"), sorted("lag"));
    assertEquals(List.of("1,000", "9", "–"), sorted("-lag"));
  }

  private List<String> sorted(String order) {
    Block table =
        new Table<>("rows", List.of(-1, 1000, 9))
            .number("Lag", lag -> Cell.count(lag).when(lag >= 0))
            .paged(Url.of("").with("sort", order).with("page", 99));
    return Pattern.compile("<span[^>]*>(.*?)</span>")
        .matcher(templates.render(table))
        .results()
        .map(cell -> cell.group(1))
        .toList();
  }
}
