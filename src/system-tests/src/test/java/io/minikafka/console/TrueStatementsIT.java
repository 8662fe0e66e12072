package io.minikafka.console;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Counts, notices and offers of the console and the command line agree with the broker's state. */
@Timeout(180)
class TrueStatementsIT extends SecuredConsole {
  @Test
  void aRestoreIsRefusedIfItsNameWasTakenAfterThePreview() throws Exception {
    createTopic("reborn");
    append("reborn", 3);
    deleteTopic("reborn");
    awaitRecoveryPoint("reborn", "deleted");
    browser.press("Restore").sees("Restore as").press("Review").sees("Would restore");
    createTopic("reborn");
    append("reborn", 1);

    browser.press("Restore topic").seesIn("dialog .alert.bad", "since the preview");
    browser.screenshotWithPhone("stale-restore");

    browser.press("Review again").sees("Restore as").press("Review");
    browser.sees("would become reborn-replaced").press("Restore topic").sees("Restored reborn");
  }
}
