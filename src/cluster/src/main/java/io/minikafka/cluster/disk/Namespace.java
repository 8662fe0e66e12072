package io.minikafka.cluster.disk;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Directories and names, with the rules of POSIX. A call that throws has changed nothing. Paths are
 * relative, and the empty one is the root. Not thread-safe.
 */
final class Namespace {
  /** What a name refers to. */
  sealed interface Node permits Directory, FileNode {}

  /** Two sorted lists, which take a quarter of the memory of a tree map. */
  static final class Directory implements Node {
    // Only this class changes them.
    final List<String> names = new ArrayList<>();
    final List<Node> nodes = new ArrayList<>();

    private @Nullable Node get(String name) {
      int at = Collections.binarySearch(names, name);
      return at < 0 ? null : nodes.get(at);
    }

    private void put(String name, Node node) {
      remove(name);
      int at = -Collections.binarySearch(names, name) - 1;
      names.add(at, name);
      nodes.add(at, node);
      if (node instanceof FileNode file) {
        file.name = name;
      }
    }

    private void remove(String name) {
      int at = Collections.binarySearch(names, name);
      if (at >= 0) {
        names.remove(at);
        nodes.remove(at);
      }
    }
  }

  private final Directory root = new Directory();

  @Nullable Node find(String path) {
    Node node = root;
    for (int from = 0; from < path.length(); ) {
      int slash = path.indexOf('/', from);
      int to = slash < 0 ? path.length() : slash;
      if (!(node instanceof Directory directory)) {
        return null;
      }
      node = directory.get(path.substring(from, to));
      from = to + 1;
    }
    return node;
  }

  void add(String path, Node node) throws IOException {
    if (path.isEmpty() || parent(path).get(name(path)) != null) {
      throw new FileAlreadyExistsException(path);
    }
    parent(path).put(name(path), node);
  }

  /** Removes a file or an empty directory, and returns it. */
  Node remove(String path) throws IOException {
    Node node = existing(path);
    requireRemovable(path, node);
    parent(path).remove(name(path));
    return node;
  }

  /** Returns the node that lost its name to the renamed one, if any. */
  @Nullable Node rename(String from, String to) throws IOException {
    Node node = existing(from);
    Directory target = parent(to);
    Node replaced = find(to);
    if (node.equals(replaced)) {
      return null;
    }
    if (from.isEmpty() || to.startsWith(from + "/")) {
      throw new FileSystemException(from, to, "cannot move a directory into itself");
    }
    if (replaced != null) {
      if (replaced instanceof Directory != node instanceof Directory) {
        throw new FileSystemException(from, to, "only one of them is a directory");
      }
      requireRemovable(to, replaced);
    }
    parent(from).remove(name(from));
    target.put(name(to), node);
    return replaced;
  }

  /** Visits every directory with its path, parents first. */
  void forEachDirectory(BiConsumer<String, Directory> visitor) {
    visit("", root, visitor);
  }

  private static void visit(String path, Directory at, BiConsumer<String, Directory> visitor) {
    visitor.accept(path, at);
    for (int i = 0; i < at.nodes.size(); i++) {
      if (at.nodes.get(i) instanceof Directory directory) {
        visit(join(path, at.names.get(i)), directory, visitor);
      }
    }
  }

  static String join(String directory, String name) {
    return directory.isEmpty() ? name : directory + "/" + name;
  }

  private static String name(String path) {
    return path.substring(path.lastIndexOf('/') + 1);
  }

  private Node existing(String path) throws NoSuchFileException {
    Node node = find(path);
    if (node == null) {
      throw new NoSuchFileException(path);
    }
    return node;
  }

  private Directory parent(String path) throws NoSuchFileException {
    if (find(path.substring(0, Math.max(0, path.lastIndexOf('/')))) instanceof Directory parent) {
      return parent;
    }
    throw new NoSuchFileException(path);
  }

  private static void requireRemovable(String path, Node node) throws IOException {
    if (path.isEmpty()) {
      throw new IOException("the cluster's data directory cannot be deleted");
    }
    if (node instanceof Directory directory && !directory.names.isEmpty()) {
      throw new IOException(path + " is not empty");
    }
  }
}
