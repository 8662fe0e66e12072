package io.minikafka.cli.recordjson;

import io.minikafka.admin.v1.SearchRange;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The remaining ranges of a search as text, such as {@code 0:120-500,3:7-}. */
public final class RangeList {
  private static final Pattern RANGE = Pattern.compile("(\\d{1,9}):(\\d{1,18})-(\\d{1,18})?");

  private RangeList() {}

  public static String format(List<SearchRange> ranges) {
    StringJoiner text = new StringJoiner(",");
    for (SearchRange range : ranges) {
      String to = range.hasToOffset() ? Long.toString(range.getToOffset()) : "";
      text.add(range.getPartition() + ":" + range.getFromOffset() + "-" + to);
    }
    return text.toString();
  }

  /**
   * @throws IllegalArgumentException if the text is not such a list
   */
  public static List<SearchRange> parse(String text) {
    List<SearchRange> ranges = new ArrayList<>();
    for (String item : text.split(",", -1)) {
      Matcher parts = RANGE.matcher(item.strip());
      if (!parts.matches()) {
        throw new IllegalArgumentException(
            "'%.40s' is not PARTITION:FROM-TO, such as 0:120-500".formatted(item));
      }
      SearchRange.Builder range =
          SearchRange.newBuilder()
              .setPartition(Integer.parseInt(parts.group(1)))
              .setFromOffset(Long.parseLong(parts.group(2)));
      if (parts.group(3) != null) {
        range.setToOffset(Long.parseLong(parts.group(3)));
      }
      ranges.add(range.build());
    }
    return ranges;
  }
}
