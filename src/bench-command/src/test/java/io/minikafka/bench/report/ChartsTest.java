package io.minikafka.bench.report;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.bench.output.Curves;
import io.minikafka.bench.output.RowFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.knowm.xchart.style.XYStyler;

class ChartsTest {
  @TempDir Path dir;

  @Test
  void eachChartIsDrawnAsSvgAndPng() throws Exception {
    Files.writeString(
        dir.resolve("rows.csv"),
        """
        run,experiment,client,record_bytes,batch_records,in_flight,mb_per_s
        a,produce,raw,100,1,1,0.5
        a,produce,raw,100,1000,1,500
        """);

    List<String> drawn = Charts.draw(RowFile.read(dir), dir);

    assertEquals(List.of("produce-raw.svg"), drawn);
    assertTrue(Files.readString(dir.resolve("produce-raw.svg")).contains("<svg"));
    byte[] png = Files.readAllBytes(dir.resolve("produce-raw.png"));
    assertEquals("PNG", new String(png, 1, 3, java.nio.charset.StandardCharsets.US_ASCII));
  }

  @Test
  void narrowRangesGetALinearAxisFromZero() {
    XYStyler narrow = styler(94_000, 435_000);
    assertFalse(narrow.isYAxisLogarithmic());
    assertEquals(0.0, narrow.getYAxisMin());

    assertTrue(styler(0.5, 500).isYAxisLogarithmic());
  }

  private static XYStyler styler(double low, double high) {
    var series = new Curves.Series(List.of(1.0, 10.0), List.of(low, high));
    return Charts.chart(new Curves.Chart("name", "title", "x", "y", Map.of("series", series)))
        .getStyler();
  }
}
