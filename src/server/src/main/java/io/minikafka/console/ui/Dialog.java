package io.minikafka.console.ui;

import com.google.protobuf.MessageLite;
import io.minikafka.text.Printable;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The form or confirmation of an action. It posts to the URL that it came from. It appears over the
 * current page, or as a page of its own when that URL is opened directly.
 */
public final class Dialog implements Response {
  /** The field that a {@link #review} posts, and its values. */
  public static final String STEP = "step";

  public static final String CONFIRM = "confirm";
  public static final String EDIT = "edit";

  /** The field with a random ID, by which the console recognizes a repeated submission. */
  public static final String SUBMISSION = "submission";

  /** The field of {@link #previewed}. */
  public static final String PREVIEWED = "previewed";

  /** The field with the ID of the shown topic, for a call's {@code expected_topic_id}. */
  public static final String TOPIC_ID = "topic-id";

  private static final int MAX_WARNINGS = 3;

  private final String title;
  private final Url origin;
  private final List<Block> blocks = new ArrayList<>();
  private final Map<String, String> carried = new LinkedHashMap<>();
  private String error = "";
  private String command = "";
  private String submit = "";
  private String dismiss = "Cancel";
  private boolean dangerous;
  private boolean review;
  private @Nullable Url stream;

  /**
   * @param origin where Cancel leads
   */
  public Dialog(String title, Url origin) {
    this.title = Printable.of(title);
    this.origin = origin;
    carried.put(SUBMISSION, UUID.randomUUID().toString());
  }

  public Dialog text(String text) {
    return add(new Paragraph(Printable.of(text)));
  }

  /** Shows warnings of the broker. */
  public Dialog warnings(List<String> messages) {
    blocks.addAll(Alert.first(MAX_WARNINGS, messages.stream().map(Alert::warning).toList()));
    return this;
  }

  /** Adds a {@link Field} or other content. */
  public Dialog add(Block block) {
    blocks.add(block);
    return this;
  }

  /** The equivalent CLI command, without the program's name. Build it with {@code ShellCommand}. */
  public Dialog command(Object words) {
    return script("minikafka " + words);
  }

  /** Like {@link #command}, for a whole shell line. */
  public Dialog script(String line) {
    command = line;
    return this;
  }

  /**
   * Makes it post at once, to a view that returns {@link Response.Updates}. Never do this in
   * response to a GET, or a link would start the change.
   */
  public Dialog running(Url view) {
    stream = view;
    return this;
  }

  public Dialog submit(String label) {
    submit = label;
    return this;
  }

  /** Like {@link #submit}, for an action that destroys something. Cancel gets the focus. */
  public Dialog destroy(String label) {
    dangerous = true;
    return submit(label);
  }

  /** Renames the Cancel button, for an action that itself cancels something. */
  public Dialog dismiss(String label) {
    dismiss = label;
    return this;
  }

  /** Makes this the second step after a form, whose values it posts again. */
  public Dialog review(Map<String, String> values) {
    review = true;
    carried.putAll(values);
    carried.remove(STEP);
    return this;
  }

  /**
   * Adds a hidden field. In the first dialog of an action, it must be a precondition, whose value
   * changes only with the state that the dialog shows; see {@link #shownAgain}.
   */
  public Dialog carry(String name, String value) {
    carried.put(name, value);
    return this;
  }

  /**
   * Carries the call that does what this dialog shows. Its offsets and times must be fixed, so that
   * the confirmation does not also affect what has arrived since.
   */
  public Dialog previewed(MessageLite call) {
    return carry(PREVIEWED, Base64.getUrlEncoder().encodeToString(call.toByteArray()));
  }

  /**
   * Returns what to show after an error or Back. That is this dialog with the visitor's input,
   * unless its preconditions differ from the posted ones. A second press would then confirm a state
   * that the visitor has not reviewed, so the result has no button, only a link to a new preview.
   */
  public Dialog shownAgain(Url url, Map<String, String> posted) {
    List<Field> fields =
        blocks.stream().filter(Field.class::isInstance).map(Field.class::cast).toList();
    if (carried.entrySet().stream()
        .filter(one -> !one.getKey().equals(SUBMISSION) && posted.containsKey(one.getKey()))
        .allMatch(one -> one.getValue().equals(posted.get(one.getKey())))) {
      fields.forEach(field -> field.filledWith(posted.getOrDefault(field.name(), "")));
      return this;
    }
    var stale =
        new Dialog("The preview is out of date", origin)
            .add(new Alert(Tone.WARNING, "What it showed has changed.", reviewAgain(url)));
    for (Field field : fields) {
      String typed = posted.getOrDefault(field.name(), "");
      if (field.type().startsWith("text") && !typed.isBlank() && !typed.equals(field.value())) {
        stale.add(
            Field.lines(field.name(), field.label())
                .filledWith(typed)
                .explained("Your input was not applied. Copy it if you still need it."));
      }
    }
    return stale;
  }

  /** Opens an action's first dialog with the current state. */
  public static Link reviewAgain(Url action) {
    return Link.action("Review again", action);
  }

  public Dialog error(String message) {
    error = Printable.of(message);
    return this;
  }

  /**
   * @param modal whether it appears over another page
   */
  public Block at(Url url, boolean modal) {
    blocks.forEach(block -> carried.remove(block instanceof Field field ? field.name() : STEP));
    return new View(
        title,
        url,
        stream,
        origin,
        modal,
        error,
        blocks,
        Hidden.all(carried),
        command,
        submit,
        dismiss,
        dangerous,
        review);
  }

  public String title() {
    return title;
  }

  record Paragraph(String text) implements Block {
    @Override
    public String template() {
      return "paragraph";
    }
  }

  record View(
      String title,
      Url url,
      @Nullable Url stream,
      Url origin,
      boolean modal,
      String error,
      List<Block> blocks,
      List<Hidden> carried,
      String command,
      String submit,
      String dismiss,
      boolean dangerous,
      boolean review)
      implements Block {
    @Override
    public String template() {
      return "dialog";
    }
  }
}
