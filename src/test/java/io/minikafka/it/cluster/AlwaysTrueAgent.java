package io.minikafka.it.cluster;

import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.MethodModel;
import java.lang.instrument.ClassFileTransformer;
import java.lang.instrument.Instrumentation;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.ProtectionDomain;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;

/**
 * A Java agent that makes one boolean method return true. Negative controls remove a safety check
 * with it, so the product needs no switch for that.
 */
public final class AlwaysTrueAgent implements ClassFileTransformer {
  /** What a process prints when the method has been replaced. */
  static final String APPLIED = "always returns true";

  private final String owner;
  private final String method;

  private AlwaysTrueAgent(String owner, String method) {
    this.owner = owner;
    this.method = method;
  }

  /** Writes the agent's jar, and returns the JVM options for a target {@code CLASS#METHOD}. */
  static String options(Path dir, String target) throws IOException {
    Manifest manifest = new Manifest();
    manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
    manifest.getMainAttributes().putValue("Premain-Class", AlwaysTrueAgent.class.getName());
    String entry = AlwaysTrueAgent.class.getName().replace('.', '/') + ".class";
    Path jar = Files.createTempFile(dir, "agent", ".jar");
    try (JarOutputStream out = new JarOutputStream(Files.newOutputStream(jar), manifest);
        InputStream in = AlwaysTrueAgent.class.getResourceAsStream("/" + entry)) {
      out.putNextEntry(new JarEntry(entry));
      in.transferTo(out);
    }
    // With any -Xshare option, the launcher leaves out its AOT cache.
    return "-Xshare:auto -javaagent:%s=%s".formatted(jar, target);
  }

  public static void premain(String target, Instrumentation instrumentation) {
    String[] parts = target.replace('.', '/').split("#", 2);
    instrumentation.addTransformer(new AlwaysTrueAgent(parts[0], parts[1]));
  }

  @Override
  public byte[] transform(
      ClassLoader loader, String name, Class<?> redefined, ProtectionDomain domain, byte[] bytes) {
    if (!owner.equals(name)) {
      return null;
    }
    ClassTransform replace =
        (builder, element) -> {
          if (element instanceof MethodModel old && old.methodName().equalsString(method)) {
            builder.withMethodBody(
                old.methodName(),
                old.methodType(),
                old.flags().flagsMask(),
                code -> code.iconst_1().ireturn());
            System.out.println(method + " " + APPLIED);
          } else {
            builder.with(element);
          }
        };
    return ClassFile.of().transformClass(ClassFile.of().parse(bytes), replace);
  }
}
