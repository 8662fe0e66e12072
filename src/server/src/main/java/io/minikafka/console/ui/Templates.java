package io.minikafka.console.ui;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Suppliers;
import io.quarkus.qute.Engine;
import io.quarkus.qute.Expression;
import io.quarkus.qute.HtmlEscaper;
import io.quarkus.qute.IfSectionHelper;
import io.quarkus.qute.LoopSectionHelper;
import io.quarkus.qute.ReflectionValueResolver;
import io.quarkus.qute.TemplateLocator.TemplateLocation;
import io.quarkus.qute.ValueResolvers;
import io.quarkus.qute.Variant;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Renders blocks with Qute. Every value that is not a {@link Block} is escaped, and a template
 * cannot turn that off. Templates have only {@code if}, {@code for} and public methods. Any thread.
 */
public final class Templates {
  /** Qute passes no context to {@link #html}, and renders on the calling thread. */
  private static final ScopedValue<Predicate<Link>> OFFERED = ScopedValue.newInstance();

  private final HtmlEscaper escaper = new HtmlEscaper(List.of());
  private final Supplier<Engine> engine = Suppliers.memoize(this::newEngine);

  private Engine newEngine() {
    return Engine.builder()
        .addSectionHelpers(new IfSectionHelper.Factory(), new LoopSectionHelper.Factory())
        .addValueResolvers(ValueResolvers.mapperResolver(), new ReflectionValueResolver())
        .addResultMapper(this::html)
        .addLocator(Templates::locate)
        .removeStandaloneLines(true)
        .useAsyncTimeout(false)
        .build();
  }

  /** Loads Qute and the common templates, which takes about as long as a first view's calls. */
  public void warmUp() {
    Block table = new Table<>("", List.of("x")).text("x", Cell::text).paged(Url.of(""));
    Page page = new Page("").add(table).add(Facts.tiles().add("", Cell.NONE));
    var _ = render(new Layout(page, "", "", false, false, null, "", _ -> true));
  }

  public String render(Block block) {
    return render(block, _ -> true);
  }

  /** Leaves out the links that are not offered. A linked value is then shown without its link. */
  public String render(Block block, Predicate<Link> offered) {
    return ScopedValue.where(OFFERED, offered).call(() -> renderOffered(block));
  }

  private String renderOffered(Block block) {
    Predicate<Link> offered = OFFERED.get();
    return switch (block) {
      case Link link when !offered.test(link) -> "";
      case Cell cell -> fill(cell.linkedOnlyIf(offered));
      default -> fill(block);
    };
  }

  private String fill(Block block) {
    return engine.get().getTemplate(block.template()).render(block).strip();
  }

  private String html(Object value, Expression expression) {
    return value instanceof Block block ? renderOffered(block) : escaper.map(value, expression);
  }

  private static Optional<TemplateLocation> locate(String name) {
    String path = "/io/minikafka/console/templates/" + name + ".html";
    return Optional.ofNullable(Templates.class.getResourceAsStream(path)).map(Source::new);
  }

  private record Source(InputStream stream) implements TemplateLocation {
    @Override
    public Reader read() {
      return new InputStreamReader(stream, UTF_8);
    }

    @Override
    public Optional<Variant> getVariant() {
      return Optional.empty();
    }
  }
}
