package io.minikafka.console.ui;

import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.stream.Collectors;

/** What a view returns. */
public sealed interface Response
    permits Page, Dialog, Response.Redirect, Response.Part, Response.Updates, Response.Download {
  /**
   * Leads to another page after an action.
   *
   * @param notice shown there once; may be empty
   * @param tone {@link Tone#GOOD} only if the action did all that was asked
   */
  record Redirect(Url url, String notice, Tone tone) implements Response {
    public Redirect(Url url, String notice) {
      this(url, notice, Tone.GOOD);
    }

    /** Adds a message that turns the notice into a warning. Ignores an empty one. */
    public Redirect warning(String message) {
      return message.isEmpty()
          ? this
          : new Redirect(url, (notice + " " + Sentence.of(message)).strip(), Tone.WARNING);
    }

    public Redirect warnings(List<String> messages) {
      return warning(messages.stream().map(Sentence::of).collect(Collectors.joining(" ")));
    }
  }

  /** HTML for htmx to insert into the current page. */
  record Part(Block block) implements Response {}

  /**
   * A stream of changes to the current page, in response to a {@code <form data-stream>}. Each
   * block holds elements with {@code hx-swap-oob}. The form has {@code aria-busy} while the stream
   * runs, its {@code data-stop} button ends it, and {@code data-start} submits it on load.
   */
  record Updates(Writer<Sink> writer) implements Response {}

  /** A file. A failure after the first byte appends an error line, and aborts the download. */
  record Download(String fileName, Writer<OutputStream> writer) implements Response {}

  /**
   * Produces a stream. Writes block while the browser is behind. Once it has gone, they throw and
   * the request's admin calls are cancelled. Write something within ten seconds, or the HTTP port
   * closes the connection.
   */
  interface Writer<T> {
    void writeTo(T out) throws IOException;
  }

  /** Takes the blocks of {@link Updates}. */
  interface Sink {
    void send(Block update) throws IOException;
  }
}
