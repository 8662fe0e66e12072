package io.minikafka.bench.report;

import io.minikafka.bench.model.Column;
import io.minikafka.bench.model.Row;
import io.minikafka.bench.output.Curves;
import io.minikafka.bench.output.RowFile;
import io.minikafka.text.ProcessLocale;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import org.knowm.xchart.BitmapEncoder;
import org.knowm.xchart.VectorGraphicsEncoder;
import org.knowm.xchart.XYChart;
import org.knowm.xchart.XYChartBuilder;
import org.knowm.xchart.style.Styler.LegendPosition;

/**
 * Draws the curves of one run beside its rows, each as SVG and as PNG, and prints the names of the
 * SVG files, a line each. No display is needed.
 */
public final class Charts {
  private static final int WIDTH = 900;
  private static final int HEIGHT = 560;

  private Charts() {}

  /**
   * @param args the directory of the rows, and the run
   */
  public static void main(String[] args) throws IOException {
    ProcessLocale.install();
    System.setProperty("java.awt.headless", "true");
    Path directory = Path.of(args[0]);
    List<Row> rows =
        RowFile.read(directory).stream()
            .filter(row -> row.text(Column.RUN).equals(args[1]))
            .toList();
    draw(rows, directory).forEach(System.out::println);
  }

  /** The names of the SVG files. */
  static List<String> draw(List<Row> rows, Path directory) throws IOException {
    List<String> names = new ArrayList<>();
    for (Curves.Chart curves : Curves.of(rows)) {
      XYChart chart = chart(curves);
      String path = directory.resolve(curves.name()).toString();
      VectorGraphicsEncoder.saveVectorGraphic(
          chart, path, VectorGraphicsEncoder.VectorGraphicsFormat.SVG);
      BitmapEncoder.saveBitmap(chart, path, BitmapEncoder.BitmapFormat.PNG);
      names.add(curves.name() + ".svg");
    }
    return names;
  }

  static XYChart chart(Curves.Chart curves) {
    XYChart chart =
        new XYChartBuilder()
            .width(WIDTH)
            .height(HEIGHT)
            .title(curves.title())
            .xAxisTitle(curves.xTitle())
            .yAxisTitle(curves.yTitle())
            .build();
    chart.getStyler().setXAxisLogarithmic(true);
    DoubleSummaryStatistics y =
        curves.series().values().stream()
            .flatMap(series -> series.y().stream())
            .mapToDouble(Double::doubleValue)
            .summaryStatistics();
    // A logarithmic axis labels only powers of ten, so it needs two decades to show two labels.
    if (y.getMax() >= 100 * y.getMin()) {
      chart.getStyler().setYAxisLogarithmic(true);
    } else {
      chart.getStyler().setYAxisMin(0.0);
    }
    chart.getStyler().setYAxisDecimalPattern("#,##0.###");
    chart.getStyler().setLegendPosition(LegendPosition.OutsideE);
    curves
        .series()
        .forEach((name, series) -> chart.addSeries(name, array(series.x()), array(series.y())));
    return chart;
  }

  private static double[] array(List<Double> values) {
    return values.stream().mapToDouble(Double::doubleValue).toArray();
  }
}
