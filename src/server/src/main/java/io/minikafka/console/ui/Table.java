package io.minikafka.console.ui;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Builds a table. Only the rows that are shown get formatted. */
public final class Table<T> {
  private static final int PAGE_ROWS = 50;

  private final List<T> items;
  private final String noun;
  private final List<Column<T>> columns = new ArrayList<>();
  private String title = "";
  private String hint = "";

  private record Column<T>(String label, String style, Function<T, Cell> cell, boolean costly) {
    /** Empty if the table cannot be sorted by this column. */
    String key() {
      return costly ? "" : label.toLowerCase(Locale.ROOT).replace(' ', '-');
    }
  }

  /**
   * @param noun what the rows are, in the plural; unique in a page
   */
  public Table(String noun, List<T> items) {
    this.noun = noun;
    this.items = items;
  }

  /** A left-aligned column, which the filter searches. */
  public Table<T> text(String label, Function<T, Cell> cell) {
    columns.add(new Column<>(label, "text", cell, false));
    return this;
  }

  /** A right-aligned column, which sorts in descending order first. */
  public Table<T> number(String label, Function<T, Cell> cell) {
    columns.add(new Column<>(label, "number", cell, false));
    return this;
  }

  /** A text column that costs a call per row, so it is neither searched nor sorted. */
  public Table<T> lookup(String label, Function<T, Cell> cell) {
    columns.add(new Column<>(label, "text", cell, true));
    return this;
  }

  public Table<T> actions(Function<T, Cell> cell) {
    columns.add(new Column<>("", "actions", cell, false));
    return this;
  }

  /** Hides the last column in a narrow window. */
  public Table<T> minor() {
    Column<T> last = columns.removeLast();
    columns.add(new Column<>(last.label, last.style + " minor", last.cell, last.costly));
    return this;
  }

  public Table<T> title(String text) {
    title = text;
    return this;
  }

  /** What to do next if there are no rows. */
  public Table<T> ifEmpty(String text) {
    hint = text;
    return this;
  }

  /** Shows the first rows in the given order, without controls. */
  public Block first(int limit) {
    List<T> shown = items.subList(0, Math.min(limit, items.size()));
    List<Header> headers =
        columns.stream().map(c -> new Header(c.label, c.style, null, "")).toList();
    String summary = shown.size() < items.size() ? range(0, shown.size(), items.size()) : "";
    return view(null, headers, shown, new Pager(summary, null, null));
  }

  /**
   * Filters, sorts and pages the rows by the parameters {@code q}, {@code sort} and {@code page},
   * so a page can have only one such table. Without {@code sort}, the rows keep their order.
   */
  public Block paged(Url url) {
    List<T> found = sorted(filtered(url.get("q").strip()), url.get("sort"));
    int pages = Math.max(1, Math.ceilDiv(found.size(), PAGE_ROWS));
    String wanted = url.get("page");
    int page = wanted.matches("\\d{1,9}") ? Math.clamp(Integer.parseInt(wanted), 1, pages) : 1;
    int from = (page - 1) * PAGE_ROWS;
    int to = Math.min(from + PAGE_ROWS, found.size());
    var pager =
        new Pager(
            pages > 1 ? range(from, to, found.size()) : "",
            page > 1 ? url.with("page", page - 1) : null,
            page < pages ? url.with("page", page + 1) : null);
    List<Hidden> kept = Hidden.all(url.with("q", "").with("page", "").query());
    var filter = items.isEmpty() ? null : new Filter(url.path(), url.get("q"), kept);
    List<Header> headers = columns.stream().map(column -> header(column, url)).toList();
    return view(filter, headers, found.subList(from, to), pager);
  }

  private static String range(int from, int to, int total) {
    return "%s–%s of %s"
        .formatted(
            Cell.count(from + 1L).label(), Cell.count(to).label(), Cell.count(total).label());
  }

  private List<T> filtered(String text) {
    String wanted = text.toLowerCase(Locale.ROOT);
    return text.isEmpty() ? items : items.stream().filter(item -> matches(item, wanted)).toList();
  }

  private boolean matches(T item, String wanted) {
    for (Column<T> column : columns) {
      if (!column.costly
          && column.style.startsWith("text")
          && column.cell.apply(item).value().toLowerCase(Locale.ROOT).contains(wanted)) {
        return true;
      }
    }
    return false;
  }

  /** Unknown values come last in both directions. */
  private List<T> sorted(List<T> found, String sort) {
    boolean descending = sort.startsWith("-");
    for (Column<T> column : columns) {
      if (!column.key().isEmpty() && column.key().equals(sort.substring(descending ? 1 : 0))) {
        Comparator<Cell> order =
            Comparator.comparing((Cell cell) -> cell.kind() == Cell.Kind.NONE)
                .thenComparing(descending ? Cell.ORDER.reversed() : Cell.ORDER);
        return found.stream()
            .map(item -> Map.entry(column.cell.apply(item), item))
            .sorted(Map.Entry.comparingByKey(order))
            .map(Map.Entry::getValue)
            .toList();
      }
    }
    return found;
  }

  private static Header header(Column<?> column, Url url) {
    String up = column.key();
    String down = "-" + up;
    String sort = url.get("sort");
    if (up.isEmpty()) {
      return new Header(column.label, column.style, null, "");
    }
    String order = sort.equals(up) ? "ascending" : sort.equals(down) ? "descending" : "";
    boolean nextIsDown = order.isEmpty() ? column.style.startsWith("number") : sort.equals(up);
    return new Header(
        column.label,
        column.style,
        url.with("page", "").with("sort", nextIsDown ? down : up),
        order);
  }

  private View view(@Nullable Filter filter, List<Header> headers, List<T> shown, Pager pager) {
    List<List<Slot>> rows = new ArrayList<>();
    for (T item : shown) {
      rows.add(columns.stream().map(c -> new Slot(c.label, c.style, c.cell.apply(item))).toList());
    }
    var empty =
        items.isEmpty()
            ? new EmptyState("No " + noun, hint)
            : new EmptyState("No matching " + noun, "Change or clear the filter.");
    return new View(noun.replace(' ', '-'), noun, title, filter, headers, rows, pager, empty);
  }

  record Header(String label, String style, @Nullable Url url, String order) {}

  record Slot(String label, String style, Cell cell) {}

  record Filter(String path, String text, List<Hidden> kept) {}

  record Pager(String summary, @Nullable Url previous, @Nullable Url next) {}

  record View(
      String id,
      String noun,
      String title,
      @Nullable Filter filter,
      List<Header> headers,
      List<List<Slot>> rows,
      Pager pager,
      EmptyState whenEmpty)
      implements Block {
    @Override
    public String template() {
      return "table";
    }
  }
}
