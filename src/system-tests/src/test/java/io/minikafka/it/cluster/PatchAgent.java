package io.minikafka.it.cluster;

import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.MethodModel;
import java.lang.constant.ClassDesc;
import java.lang.constant.MethodTypeDesc;
import java.lang.instrument.ClassFileTransformer;
import java.lang.instrument.Instrumentation;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.ProtectionDomain;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;

/**
 * A Java agent that changes one method, given as {@code CLASS#METHOD}. Tests remove a safety check
 * or provoke a race with it, so the product needs no switch for that.
 */
public final class PatchAgent implements ClassFileTransformer {
  /** What a process prints when the method has been changed. */
  public static final String APPLIED = "has been patched";

  private static final AtomicBoolean DELAYED = new AtomicBoolean();

  private final String owner;
  private final String method;
  private final int delayMs;

  private PatchAgent(String owner, String method, int delayMs) {
    this.owner = owner;
    this.method = method;
    this.delayMs = delayMs;
  }

  /** The JVM options that make a boolean method return true. */
  public static String returnTrue(Path dir, String target) throws IOException {
    return options(dir, target + "#0");
  }

  /** The JVM options that delay the first call of a method. */
  public static String delayOnce(Path dir, String target, int delayMs) throws IOException {
    return options(dir, target + "#" + delayMs);
  }

  private static String options(Path dir, String target) throws IOException {
    Manifest manifest = new Manifest();
    manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
    manifest.getMainAttributes().putValue("Premain-Class", PatchAgent.class.getName());
    String entry = PatchAgent.class.getName().replace('.', '/') + ".class";
    Path jar = Files.createTempFile(dir, "agent", ".jar");
    try (JarOutputStream out = new JarOutputStream(Files.newOutputStream(jar), manifest);
        InputStream in = PatchAgent.class.getResourceAsStream("/" + entry)) {
      out.putNextEntry(new JarEntry(entry));
      in.transferTo(out);
    }
    // With any -Xshare option, the launcher leaves out its AOT cache.
    return "-Xshare:auto -javaagent:%s=%s".formatted(jar, target);
  }

  public static void premain(String target, Instrumentation instrumentation) {
    String[] parts = target.replace('.', '/').split("#", 3);
    instrumentation.addTransformer(new PatchAgent(parts[0], parts[1], Integer.parseInt(parts[2])));
  }

  /** Called by the patched method. */
  public static void sleepOnce(int ms) throws InterruptedException {
    if (!DELAYED.getAndSet(true)) {
      Thread.sleep(ms);
    }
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
                code -> patch(old, code));
            System.out.println(method + " " + APPLIED);
          } else {
            builder.with(element);
          }
        };
    return ClassFile.of().transformClass(ClassFile.of().parse(bytes), replace);
  }

  private void patch(MethodModel old, CodeBuilder code) {
    if (delayMs == 0) {
      code.iconst_1().ireturn();
    } else {
      ClassDesc agent = ClassDesc.of(PatchAgent.class.getName());
      code.loadConstant(delayMs)
          .invokestatic(agent, "sleepOnce", MethodTypeDesc.ofDescriptor("(I)V"));
      old.code().orElseThrow().forEach(code::with);
    }
  }
}
