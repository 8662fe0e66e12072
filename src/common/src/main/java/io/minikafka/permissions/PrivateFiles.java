package io.minikafka.permissions;

import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Gives "others" no rights to data, whatever the umask. The rights of the owner and the group never
 * change: a pod whose UID differs between starts, and a backup agent, use the group.
 */
public final class PrivateFiles {
  private static final System.Logger LOG = System.getLogger(PrivateFiles.class.getName());

  /** Unlike the POSIX permissions, it includes setgid, which makes new files inherit the group. */
  private static final String MODE = "unix:mode";

  private static final int OTHERS = 07;
  private static final int STICKY = 01000;
  private static final int CHANGEABLE = 07777;

  private static final FileAttribute<?> FILE = permissions("rw-rw----");
  private static final FileAttribute<?> DIRECTORY = permissions("rwxrwx---");

  private PrivateFiles() {}

  /** The attributes with which to create a file. The umask still applies. */
  public static FileAttribute<?>[] forFile(Path file) {
    return hasModes(file) ? new FileAttribute<?>[] {FILE} : new FileAttribute<?>[0];
  }

  /** The attributes with which to create a directory. The umask still applies. */
  public static FileAttribute<?>[] forDirectory(Path directory) {
    return hasModes(directory) ? new FileAttribute<?>[] {DIRECTORY} : new FileAttribute<?>[0];
  }

  /**
   * Removes the rights of others from an existing directory, which protects everything below it.
   *
   * <p>A directory cannot be changed if another user owns it, as with a pod's volume. It must not
   * be changed if other programs use it too: if it has foreign entries, or is sticky like {@code
   * /tmp}. The rights are then removed from its entries. If that fails too, this only logs a
   * warning.
   *
   * @param isOwn whether an entry's name belongs to the caller
   * @param holdsData which of those entries to restrict if the directory stays open
   */
  public static void restrict(Path directory, Predicate<String> isOwn, Predicate<String> holdsData)
      throws IOException {
    if (!hasModes(directory) || (mode(directory) & OTHERS) == 0) {
      return;
    }
    List<String> names;
    try (Stream<Path> entries = Files.list(directory)) {
      names =
          entries
              .map(entry -> entry.getFileName().toString())
              .filter(name -> !SystemFiles.contains(name))
              .toList();
    }
    boolean isShared = (mode(directory) & STICKY) != 0 || !names.stream().allMatch(isOwn);
    if (!isShared && removeOthers(directory)) {
      return;
    }
    boolean restricted = true;
    for (Path entry : names.stream().filter(holdsData).map(directory::resolve).toList()) {
      // In an open directory, a link could lead to any file.
      restricted &= Files.isSymbolicLink(entry) || removeOthers(entry);
    }
    if (!restricted) {
      LOG.log(
          Level.WARNING,
          "Other users may be able to read the data in {0}, and this process cannot change its mode."
              + " Run chmod o= on it as its owner, or change the mount options of its volume",
          directory);
    }
  }

  /** Whether others have no rights afterwards. Some volumes refuse a change, and some ignore it. */
  private static boolean removeOthers(Path path) {
    try {
      int mode = mode(path);
      if ((mode & OTHERS) != 0) {
        Files.setAttribute(path, MODE, mode & CHANGEABLE & ~OTHERS);
      }
      return (mode(path) & OTHERS) == 0;
    } catch (IOException refused) {
      return false;
    }
  }

  private static int mode(Path path) throws IOException {
    return (int) Files.getAttribute(path, MODE);
  }

  private static boolean hasModes(Path path) {
    return path.getFileSystem().supportedFileAttributeViews().contains("unix");
  }

  private static FileAttribute<?> permissions(String text) {
    return PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(text));
  }
}
