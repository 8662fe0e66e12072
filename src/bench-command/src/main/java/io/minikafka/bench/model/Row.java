package io.minikafka.bench.model;

import java.math.BigDecimal;
import java.math.MathContext;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;

/**
 * One result of a point, with its parameters and conditions. A column that was not measured stays
 * empty; no value is guessed. Immutable.
 */
public final class Row {
  /** The significant digits of a measured value. No measurement here is that precise. */
  private static final int DIGITS = 5;

  private final Map<Column, Cell> cells;

  private Row(Map<Column, Cell> cells) {
    this.cells = cells;
  }

  /**
   * @param text the value as it appears in the result files
   */
  public record Cell(String text, boolean isNumber) {}

  public static Builder builder() {
    return new Builder(new EnumMap<>(Column.class));
  }

  /** Returns a builder that starts with this row's cells. */
  public Builder with() {
    return new Builder(new EnumMap<>(cells));
  }

  public Optional<Cell> cell(Column column) {
    return Optional.ofNullable(cells.get(column));
  }

  /** Returns the cell's text, or the empty string if the column has no value. */
  public String text(Column column) {
    return cell(column).map(Cell::text).orElse("");
  }

  /** Returns empty if the column has no value, or its value is not a number. */
  public OptionalDouble number(Column column) {
    return cell(column)
        .filter(Cell::isNumber)
        .map(cell -> OptionalDouble.of(Double.parseDouble(cell.text())))
        .orElse(OptionalDouble.empty());
  }

  /**
   * Formats a value with this many significant digits and no exponent. Digits before the decimal
   * point are always kept.
   */
  public static String digits(double value, int digits) {
    return Math.abs(value) >= Math.pow(10, digits - 1)
        ? BigDecimal.valueOf(Math.round(value)).toPlainString()
        : new BigDecimal(value).round(new MathContext(digits)).stripTrailingZeros().toPlainString();
  }

  /** Collects the cells of a row. Not thread-safe. */
  public static final class Builder {
    private final Map<Column, Cell> cells;

    private Builder(Map<Column, Cell> cells) {
      this.cells = cells;
    }

    public Builder cell(Column column, Cell cell) {
      cells.put(column, cell);
      return this;
    }

    /** Sets a text cell, unless the text is empty. */
    public Builder text(Column column, String value) {
      return value.isEmpty() ? this : cell(column, new Cell(value, false));
    }

    public Builder count(Column column, long value) {
      return cell(column, new Cell(Long.toString(value), true));
    }

    /**
     * Sets a number with five significant digits, or more if its integer part is longer. NaN and
     * infinity are ignored.
     */
    public Builder measured(Column column, double value) {
      if (Double.isFinite(value)) {
        cells.put(column, new Cell(digits(value, DIGITS), true));
      }
      return this;
    }

    public Row build() {
      return new Row(new EnumMap<>(cells));
    }
  }
}
