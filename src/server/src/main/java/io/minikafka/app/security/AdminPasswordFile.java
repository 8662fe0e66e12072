package io.minikafka.app.security;

import io.minikafka.app.process.StartRefused;
import io.minikafka.protocol.Scram;
import io.minikafka.security.login.User;
import io.minikafka.security.login.Users;
import io.minikafka.security.store.SecurityDependencies;
import io.minikafka.text.PasswordFile;
import io.minikafka.time.PeriodicTask;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;

/**
 * Loads the admin's password and follows its file. Polls, because Kubernetes swaps symlinks to
 * update a Secret.
 */
final class AdminPasswordFile {
  private static final System.Logger LOG = System.getLogger(AdminPasswordFile.class.getName());
  private static final long POLL_MS = 1_000;

  private final Path file;
  private final Users users;
  private final SecurityDependencies dependencies;
  private final byte[] fingerprintKey = Scram.random();

  // One poll at a time.
  private byte[] fingerprint = {};
  private boolean failing;

  AdminPasswordFile(Path file, Users users, SecurityDependencies dependencies) {
    this.file = file;
    this.users = users;
    this.dependencies = dependencies;
  }

  /** Throws what {@link #start} would throw. Leaves a pipe unread. */
  static void check(Path file) {
    try {
      if (Files.isRegularFile(file) || Files.isDirectory(file) || !Files.exists(file)) {
        read(file);
      }
    } catch (IOException e) {
      throw refused(e);
    }
  }

  private static StartRefused refused(IOException e) {
    return new StartRefused("minikafka.security.admin-password-file: " + e.getMessage(), e);
  }

  void start() {
    try {
      load();
    } catch (IOException e) {
      throw refused(e);
    }
    // A pipe can be read only once.
    if (Files.isRegularFile(file)) {
      PeriodicTask.blocking(dependencies.timers(), POLL_MS, dependencies.worker(), this::poll)
          .start();
    }
  }

  private void poll() {
    try {
      if (load()) {
        LOG.log(Level.INFO, "User 'admin': password reloaded from " + file);
      }
      failing = false;
    } catch (IOException e) {
      if (!failing) {
        LOG.log(Level.WARNING, "Keeping the current password of user 'admin': " + e.getMessage());
      }
      failing = true;
    }
  }

  private static String read(Path file) throws IOException {
    String password = PasswordFile.read(file);
    Optional<String> error = User.passwordError(password);
    if (error.isPresent()) {
      throw new IOException(file + ": " + error.get());
    }
    return password;
  }

  /** Returns whether the password has changed. */
  private boolean load() throws IOException {
    String password = read(file);
    byte[] next = Scram.SHA_256.hmac(fingerprintKey, password);
    if (Arrays.equals(next, fingerprint)) {
      return false;
    }
    users.setAdminPassword(password);
    fingerprint = next;
    return true;
  }
}
