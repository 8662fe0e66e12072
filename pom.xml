<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <groupId>io.minikafka</groupId>
  <artifactId>minikafka</artifactId>
  <version>0.5.0-SNAPSHOT</version>
  <name>minikafka</name>
  <description>A durable event log for Kafka clients, as one small process or a replicated cluster.</description>

  <properties>
    <maven.compiler.release>25</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <project.reporting.outputEncoding>UTF-8</project.reporting.outputEncoding>
    <!-- Only a Maven property reaches the code generator; in application.properties it is ignored. -->
    <quarkus.grpc.codegen.proto-directory>${project.basedir}/proto</quarkus.grpc.codegen.proto-directory>
    <!-- Post-processing parses all generated code only to make stubs mockable, which no test needs. -->
    <quarkus.generate.code.grpc-post-processing.skip>true</quarkus.generate.code.grpc-post-processing.skip>
    <!-- Set by a coverage tool; empty in the default build. -->
    <argLine/>
    <jvm.flags>--enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow</jvm.flags>

    <!-- More than two processors need: tests also wait, for timeouts and for the disk. -->
    <it.forks>3</it.forks>
    <!-- Short tests end before C2 has paid for the processor that it takes. -->
    <test.jit>-XX:TieredStopAtLevel=1</test.jit>
    <!-- true: @Slow tests run, and @Scaled tests run their long form. -->
    <long>false</long>

    <!-- Those that boot Quarkus, and those whose threads race. -->
    <tests.apart>%regex[io/minikafka/(frontend/grpc/.*|it/HttpWindows|.*(Race|Races|Stress))Test.class]</tests.apart>

    <quarkus.version>3.33.2</quarkus.version>
    <!-- Newer than in the Quarkus BOM, for the HTTP/2 security fixes of 4.1.138. -->
    <netty.version>4.1.141.Final</netty.version>
    <kafka.version>4.4.0</kafka.version>
    <!-- The versions that kafka-clients is built with. They override those of the Quarkus BOM. -->
    <zstd.version>1.5.7-17</zstd.version>
    <lz4.version>1.11.2</lz4.version>
    <snappy.version>1.1.10.7</snappy.version>
    <!-- The client of cluster mode. 4.18 needs Netty 4.2; the storage node has its own POM, src/storage. -->
    <bookkeeper.version>4.17.3</bookkeeper.version>
    <zookeeper.version>3.9.5</zookeeper.version>
    <aws.version>2.59.7</aws.version>
    <cel.version>0.15.0</cel.version>
    <wire.version>6.4.7</wire.version>
    <!-- 3.x needs Jackson 3. -->
    <json-schema-validator.version>2.0.8</json-schema-validator.version>
    <java-diff-utils.version>4.18</java-diff-utils.version>
    <htmx.version>2.0.8</htmx.version>
    <uplot.version>1.6.30</uplot.version>
    <selenium.version>4.53.0</selenium.version>
    <jazzer.version>0.30.0</jazzer.version>
    <jspecify.version>1.0.0</jspecify.version>
    <hdrhistogram.version>2.2.2</hdrhistogram.version>
    <xchart.version>3.8.8</xchart.version>
    <archunit.version>1.5.0</archunit.version>
    <japicmp.version>0.27.0</japicmp.version>
    <errorprone.version>2.52.0</errorprone.version>
    <jmh.version>1.37</jmh.version>
    <nullaway.version>0.14.3</nullaway.version>
    <google-java-format.version>1.35.0</google-java-format.version>

    <compiler-plugin.version>3.15.0</compiler-plugin.version>
    <enforcer-plugin.version>3.6.1</enforcer-plugin.version>
    <surefire-plugin.version>3.5.5</surefire-plugin.version>
    <jar-plugin.version>3.4.2</jar-plugin.version>
    <dependency-plugin.version>3.11.0</dependency-plugin.version>
    <resources-plugin.version>3.3.1</resources-plugin.version>
    <spotless-plugin.version>3.11.0</spotless-plugin.version>
    <assembly-plugin.version>3.7.1</assembly-plugin.version>
    <install-plugin.version>3.1.4</install-plugin.version>
    <exec-plugin.version>3.6.4</exec-plugin.version>

    <!-- -DskipTests only builds the product: no test compilation, format check or Error Prone. -->
    <skipTests>false</skipTests>
    <maven.test.skip>${skipTests}</maven.test.skip>
    <!-- The all-tests profile turns Error Prone on, so -Dtest=... runs without it. -->
    <lint.skip>true</lint.skip>
    <errorprone.flags>-XepDisableWarningsInGeneratedCode -Xep:MissingSummary:OFF</errorprone.flags>

    <!-- The five packages of the client jar. They depend only on the JDK. -->
    <client.sources>%regex[io/minikafka/((codec|record|protocol|client)/.+|[^/]+)\.java]</client.sources>
    <client.classes>${project.build.directory}/client-classes</client.classes>
    <artifact.prefix>${project.build.directory}/${project.build.finalName}</artifact.prefix>

    <!-- true: no AOT caches; everything starts as plain Java does. -->
    <train.skip>false</train.skip>
    <!-- The tests need the storage node; a build without them makes it only with -Pcluster. -->
    <storage.skip>${skipTests}</storage.skip>
    <!-- Where minikafka goes: beside quarkus-app. -->
    <launcher.directory>${project.build.directory}</launcher.directory>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>io.netty</groupId>
        <artifactId>netty-bom</artifactId>
        <version>${netty.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>io.quarkus</groupId>
        <artifactId>quarkus-bom</artifactId>
        <version>${quarkus.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency>
      <groupId>io.quarkus</groupId>
      <artifactId>quarkus-arc</artifactId>
    </dependency>
    <dependency>
      <groupId>io.quarkus</groupId>
      <artifactId>quarkus-vertx</artifactId>
    </dependency>
    <dependency>
      <groupId>io.quarkus</groupId>
      <artifactId>quarkus-grpc</artifactId>
    </dependency>
    <dependency>
      <groupId>io.quarkus</groupId>
      <artifactId>quarkus-micrometer-registry-prometheus</artifactId>
    </dependency>
    <dependency>
      <groupId>io.quarkus</groupId>
      <artifactId>quarkus-smallrye-health</artifactId>
    </dependency>
    <dependency>
      <groupId>io.quarkus</groupId>
      <artifactId>quarkus-logging-json</artifactId>
    </dependency>
    <!-- The native transport: without it no sendfile and no epoll. -->
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-transport-native-epoll</artifactId>
      <classifier>linux-x86_64</classifier>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-transport-native-epoll</artifactId>
      <classifier>linux-aarch_64</classifier>
    </dependency>
    <!-- The message classes of the Kafka protocol, and its compression codecs. -->
    <dependency>
      <groupId>org.apache.kafka</groupId>
      <artifactId>kafka-clients</artifactId>
      <version>${kafka.version}</version>
    </dependency>
    <!-- Verifies OAuth tokens, as in Kafka. Loaded only if an issuer is configured. -->
    <dependency>
      <groupId>org.bitbucket.b_c</groupId>
      <artifactId>jose4j</artifactId>
    </dependency>
    <!-- Decodes and encodes records; loaded only with a schema registry. Its file formats are not used. -->
    <dependency>
      <groupId>org.apache.avro</groupId>
      <artifactId>avro</artifactId>
      <exclusions>
        <exclusion>
          <groupId>org.apache.commons</groupId>
          <artifactId>commons-compress</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <!-- Filters and columns of searches; loaded at the first one. Of the compiler, only the Pratt parser is used. Its type
         checker needs dev.cel:protobuf, which is generated for a newer Protobuf than that of Quarkus. -->
    <dependency>
      <groupId>dev.cel</groupId>
      <artifactId>compiler</artifactId>
      <version>${cel.version}</version>
      <exclusions>
        <exclusion>
          <groupId>dev.cel</groupId>
          <artifactId>protobuf</artifactId>
        </exclusion>
        <exclusion>
          <groupId>org.antlr</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>dev.cel</groupId>
      <artifactId>runtime</artifactId>
      <version>${cel.version}</version>
    </dependency>
    <!-- Parses the Protobuf schemas of a registry; loaded at the first one. The exclusions generate code. -->
    <dependency>
      <groupId>com.squareup.wire</groupId>
      <artifactId>wire-schema-jvm</artifactId>
      <version>${wire.version}</version>
      <exclusions>
        <exclusion>
          <groupId>com.palantir.javapoet</groupId>
          <artifactId>*</artifactId>
        </exclusion>
        <exclusion>
          <groupId>com.squareup</groupId>
          <artifactId>kotlinpoet-jvm</artifactId>
        </exclusion>
        <exclusion>
          <groupId>org.jetbrains</groupId>
          <artifactId>annotations</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <!-- Validates records before they are written with a JSON Schema; loaded at the first one. -->
    <dependency>
      <groupId>com.networknt</groupId>
      <artifactId>json-schema-validator</artifactId>
      <version>${json-schema-validator.version}</version>
      <exclusions>
        <exclusion>
          <groupId>com.fasterxml.jackson.dataformat</groupId>
          <artifactId>jackson-dataformat-yaml</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <!-- Reads the file of `minikafka apply`; the broker never loads it. -->
    <dependency>
      <groupId>org.snakeyaml</groupId>
      <artifactId>snakeyaml-engine</artifactId>
      <version>2.10</version>
    </dependency>
    <!-- Compares the versions of a schema in the console. -->
    <dependency>
      <groupId>io.github.java-diff-utils</groupId>
      <artifactId>java-diff-utils</artifactId>
      <version>${java-diff-utils.version}</version>
    </dependency>
    <!-- Regex subscriptions: the syntax that Kafka specifies, matched in linear time. -->
    <dependency>
      <groupId>com.google.re2j</groupId>
      <artifactId>re2j</artifactId>
      <version>1.8</version>
    </dependency>
    <dependency>
      <groupId>com.github.luben</groupId>
      <artifactId>zstd-jni</artifactId>
      <version>${zstd.version}</version>
    </dependency>
    <dependency>
      <groupId>at.yawk.lz4</groupId>
      <artifactId>lz4-java</artifactId>
      <version>${lz4.version}</version>
    </dependency>
    <dependency>
      <groupId>org.xerial.snappy</groupId>
      <artifactId>snappy-java</artifactId>
      <version>${snappy.version}</version>
    </dependency>
    <!-- Only its client is used, and only with a cluster. The exclusions are for bookies and tools. -->
    <dependency>
      <groupId>org.apache.bookkeeper</groupId>
      <artifactId>bookkeeper-server</artifactId>
      <version>${bookkeeper.version}</version>
      <exclusions>
        <exclusion>
          <groupId>org.rocksdb</groupId>
          <artifactId>*</artifactId>
        </exclusion>
        <exclusion>
          <groupId>org.bouncycastle</groupId>
          <artifactId>*</artifactId>
        </exclusion>
        <exclusion>
          <groupId>io.netty</groupId>
          <artifactId>netty-tcnative-boringssl-static</artifactId>
        </exclusion>
        <exclusion>
          <groupId>org.apache.logging.log4j</groupId>
          <artifactId>*</artifactId>
        </exclusion>
        <exclusion>
          <groupId>io.reactivex.rxjava3</groupId>
          <artifactId>*</artifactId>
        </exclusion>
        <exclusion>
          <groupId>org.apache.httpcomponents</groupId>
          <artifactId>*</artifactId>
        </exclusion>
        <exclusion>
          <groupId>com.beust</groupId>
          <artifactId>*</artifactId>
        </exclusion>
        <exclusion>
          <groupId>commons-cli</groupId>
          <artifactId>*</artifactId>
        </exclusion>
        <exclusion>
          <groupId>org.apache.bookkeeper</groupId>
          <artifactId>native-io</artifactId>
        </exclusion>
        <exclusion>
          <groupId>org.apache.bookkeeper</groupId>
          <artifactId>bookkeeper-tools-framework</artifactId>
        </exclusion>
        <exclusion>
          <groupId>org.apache.bookkeeper.http</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>org.apache.zookeeper</groupId>
      <artifactId>zookeeper</artifactId>
      <version>${zookeeper.version}</version>
      <exclusions>
        <exclusion>
          <groupId>ch.qos.logback</groupId>
          <artifactId>*</artifactId>
        </exclusion>
        <exclusion>
          <groupId>io.netty</groupId>
          <artifactId>netty-tcnative-boringssl-static</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <!-- Signs requests to a bucket; loaded only with one. The SDK's S3 client would take 24 MB more memory. -->
    <dependency>
      <groupId>software.amazon.awssdk</groupId>
      <artifactId>http-auth-aws</artifactId>
      <version>${aws.version}</version>
    </dependency>
    <!-- Parses ~/.aws/credentials and ~/.aws/config. -->
    <dependency>
      <groupId>software.amazon.awssdk</groupId>
      <artifactId>profiles</artifactId>
      <version>${aws.version}</version>
    </dependency>
    <!-- Plain picocli, not the Quarkus extension: a command line must not boot the service. -->
    <dependency>
      <groupId>info.picocli</groupId>
      <artifactId>picocli</artifactId>
    </dependency>
    <!-- The web console. Plain Qute, not the extension, so that nothing loads before the first request. -->
    <dependency>
      <groupId>io.quarkus.qute</groupId>
      <artifactId>qute-core</artifactId>
    </dependency>
    <dependency>
      <groupId>org.webjars.npm</groupId>
      <artifactId>htmx.org</artifactId>
      <version>${htmx.version}</version>
    </dependency>
    <dependency>
      <groupId>org.webjars.npm</groupId>
      <artifactId>uplot</artifactId>
      <version>${uplot.version}</version>
    </dependency>
    <!-- JSON and CSV input and output of the command line. -->
    <dependency>
      <groupId>com.fasterxml.jackson.core</groupId>
      <artifactId>jackson-databind</artifactId>
    </dependency>
    <dependency>
      <groupId>com.fasterxml.jackson.dataformat</groupId>
      <artifactId>jackson-dataformat-csv</artifactId>
    </dependency>
    <!-- bench keeps every sample of a latency in it. Micrometer brings it anyway, in this version. -->
    <dependency>
      <groupId>org.hdrhistogram</groupId>
      <artifactId>HdrHistogram</artifactId>
      <version>${hdrhistogram.version}</version>
    </dependency>
    <!-- Draws the curves of bench report, in a process of its own (target/report, see below). Provided: with
         it and java.desktop a broker has nothing to do, and quarkus-app stays without it. What it has for PDF and
         GIF is not used. -->
    <dependency>
      <groupId>org.knowm.xchart</groupId>
      <artifactId>xchart</artifactId>
      <version>${xchart.version}</version>
      <scope>provided</scope>
      <exclusions>
        <exclusion>
          <groupId>com.madgag</groupId>
          <artifactId>animated-gif-lib</artifactId>
        </exclusion>
        <exclusion>
          <groupId>de.rototor.pdfbox</groupId>
          <artifactId>graphics2d</artifactId>
        </exclusion>
        <exclusion>
          <groupId>org.apache.pdfbox</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
      <version>${jspecify.version}</version>
    </dependency>

    <dependency>
      <groupId>io.quarkus</groupId>
      <artifactId>quarkus-junit</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.rest-assured</groupId>
      <artifactId>rest-assured</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.tngtech.archunit</groupId>
      <artifactId>archunit-junit5</artifactId>
      <version>${archunit.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.code-intelligence</groupId>
      <artifactId>jazzer-junit</artifactId>
      <version>${jazzer.version}</version>
      <scope>test</scope>
    </dependency>
    <!-- Compares the client API with the released jar. Only its XML reports need JAXB. -->
    <dependency>
      <groupId>com.github.siom79.japicmp</groupId>
      <artifactId>japicmp</artifactId>
      <version>${japicmp.version}</version>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>org.glassfish.jaxb</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <!-- Drives the installed chromedriver. The exclusions would download browsers and trace commands. -->
    <dependency>
      <groupId>org.seleniumhq.selenium</groupId>
      <artifactId>selenium-remote-driver</artifactId>
      <version>${selenium.version}</version>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>org.seleniumhq.selenium</groupId>
          <artifactId>selenium-manager</artifactId>
        </exclusion>
        <exclusion>
          <groupId>io.opentelemetry</groupId>
          <artifactId>*</artifactId>
        </exclusion>
        <exclusion>
          <groupId>net.bytebuddy</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <!-- For the ZooKeeper server in LeadershipTest. -->
    <dependency>
      <groupId>io.dropwizard.metrics</groupId>
      <artifactId>metrics-core</artifactId>
      <version>4.1.12.1</version>
      <scope>test</scope>
    </dependency>
    <!-- The Kubernetes model, to parse deploy/k8s strictly. -->
    <dependency>
      <groupId>io.fabric8</groupId>
      <artifactId>kubernetes-client</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.openjdk.jmh</groupId>
      <artifactId>jmh-core</artifactId>
      <version>${jmh.version}</version>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <resources>
      <resource>
        <directory>src/main/resources</directory>
        <excludes>
          <exclude>**/version.properties</exclude>
        </excludes>
      </resource>
      <resource>
        <directory>src/main/resources</directory>
        <filtering>true</filtering>
        <includes>
          <include>**/version.properties</include>
        </includes>
      </resource>
    </resources>

    <plugins>
      <plugin>
        <artifactId>maven-enforcer-plugin</artifactId>
        <version>${enforcer-plugin.version}</version>
        <executions>
          <execution>
            <id>tools</id>
            <phase>validate</phase>
            <goals>
              <goal>enforce</goal>
            </goals>
            <configuration>
              <rules>
                <requireMavenVersion>
                  <version>[3.8.6,)</version>
                  <message>minikafka is built with Maven 3.8.6 or newer.</message>
                </requireMavenVersion>
                <requireJavaVersion>
                  <version>[25,)</version>
                  <message>minikafka is built with JDK 25: set JAVA_HOME, or use ./mvnw, which finds one.</message>
                </requireJavaVersion>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>

      <plugin>
        <groupId>com.diffplug.spotless</groupId>
        <artifactId>spotless-maven-plugin</artifactId>
        <version>${spotless-plugin.version}</version>
        <configuration>
          <java>
            <includes>
              <include>src/main/java/**/*.java</include>
              <include>src/test/java/**/*.java</include>
              <include>src/test/kafka/**/*.java</include>
              <include>src/bench/**/*.java</include>
              <include>src/storage/**/*.java</include>
              <include>src/junit/**/*.java</include>
            </includes>
            <googleJavaFormat>
              <version>${google-java-format.version}</version>
            </googleJavaFormat>
          </java>
        </configuration>
      </plugin>

      <plugin>
        <groupId>io.quarkus</groupId>
        <artifactId>quarkus-maven-plugin</artifactId>
        <version>${quarkus.version}</version>
        <extensions>true</extensions>
        <executions>
          <execution>
            <!-- These two only: generate-code-tests would generate the stubs a second time. -->
            <goals>
              <goal>build</goal>
              <goal>generate-code</goal>
            </goals>
          </execution>
        </executions>
      </plugin>

      <plugin>
        <artifactId>maven-compiler-plugin</artifactId>
        <version>${compiler-plugin.version}</version>
        <configuration>
          <parameters>true</parameters>
          <showWarnings>true</showWarnings>
        </configuration>
        <executions>
          <!-- The client for Java 21. The compile goal would make its output the project's main artifact;
               testCompile does not. -->
          <execution>
            <id>client</id>
            <phase>prepare-package</phase>
            <goals>
              <goal>testCompile</goal>
            </goals>
            <configuration>
              <skip>false</skip>
              <release>21</release>
              <compileSourceRoots>${project.build.sourceDirectory}</compileSourceRoots>
              <testIncludes>${client.sources}</testIncludes>
              <outputDirectory>${client.classes}</outputDirectory>
              <proc>none</proc>
            </configuration>
          </execution>
        </executions>
      </plugin>

      <!-- target/minikafka, beside target/quarkus-app; keeps its executable bit. -->
      <plugin>
        <artifactId>maven-resources-plugin</artifactId>
        <version>${resources-plugin.version}</version>
        <configuration>
          <propertiesEncoding>UTF-8</propertiesEncoding>
        </configuration>
        <executions>
          <execution>
            <id>launcher</id>
            <phase>prepare-package</phase>
            <goals>
              <goal>copy-resources</goal>
            </goals>
            <configuration>
              <outputDirectory>${launcher.directory}</outputDirectory>
              <resources>
                <resource>
                  <directory>src/main/launcher</directory>
                </resource>
                <!-- target is the context of image builds. -->
                <resource>
                  <directory>src/main/container/files</directory>
                  <targetPath>container</targetPath>
                </resource>
              </resources>
            </configuration>
          </execution>
        </executions>
      </plugin>

      <!-- target/quarkus-app/*.aot, behind the packaging: what makes Java start in half the time. -->
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>exec-maven-plugin</artifactId>
        <version>${exec-plugin.version}</version>
        <executions>
          <execution>
            <id>train</id>
            <phase>package</phase>
            <goals>
              <goal>exec</goal>
            </goals>
            <configuration>
              <skip>${train.skip}</skip>
              <executable>${project.build.directory}/minikafka-train</executable>
              <environmentVariables>
                <JAVA_HOME>${java.home}</JAVA_HOME>
              </environmentVariables>
            </configuration>
          </execution>
          <!-- target/storage, by a second Maven: the storage node shares no dependency versions with Quarkus. -->
          <execution>
            <id>storage</id>
            <phase>prepare-package</phase>
            <goals>
              <goal>exec</goal>
            </goals>
            <configuration>
              <skip>${storage.skip}</skip>
              <executable>${maven.home}/bin/mvn</executable>
              <commandlineArgs>
                -B -ntp -f src/storage/pom.xml package "-Dmaven.repo.local=${settings.localRepository}"
                -Drevision=${project.version} -Dlint.skip=${lint.skip}
                -Derrorprone.version=${errorprone.version} -Dnullaway.version=${nullaway.version}
              </commandlineArgs>
              <environmentVariables>
                <JAVA_HOME>${java.home}</JAVA_HOME>
              </environmentVariables>
            </configuration>
          </execution>
          <!-- The classes of the JUnit extension, by a second Maven, which keeps Spring off this class path. -->
          <execution>
            <id>junit</id>
            <phase>prepare-package</phase>
            <goals>
              <goal>exec</goal>
            </goals>
            <configuration>
              <executable>${maven.home}/bin/mvn</executable>
              <commandlineArgs>
                -B -q -f src/junit/pom.xml compiler:compile "-Dmaven.repo.local=${settings.localRepository}"
                -Dlint.skip=${lint.skip} -Derrorprone.version=${errorprone.version} -Dnullaway.version=${nullaway.version}
              </commandlineArgs>
              <environmentVariables>
                <JAVA_HOME>${java.home}</JAVA_HOME>
              </environmentVariables>
            </configuration>
          </execution>
        </executions>
      </plugin>

      <!-- target/report: what draws the curves of bench report besides the program itself. -->
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <version>${dependency-plugin.version}</version>
        <executions>
          <execution>
            <id>report</id>
            <phase>package</phase>
            <goals>
              <goal>copy-dependencies</goal>
            </goals>
            <configuration>
              <includeArtifactIds>xchart,VectorGraphics2D</includeArtifactIds>
              <outputDirectory>${project.build.directory}/report</outputDirectory>
            </configuration>
          </execution>
          <!-- The native code of the compression libraries, as native/ARCH/libNAME.so for the launcher. -->
          <execution>
            <id>native</id>
            <phase>package</phase>
            <goals>
              <goal>unpack-dependencies</goal>
            </goals>
            <configuration>
              <includeArtifactIds>zstd-jni,lz4-java,snappy-java</includeArtifactIds>
              <includes>**/linux/amd64/*.so,**/Linux/x86_64/*.so,**/?inux/aarch64/*.so</includes>
              <fileMappers>
                <fileMapper implementation="org.codehaus.plexus.components.io.filemappers.RegExpFileMapper">
                  <pattern>^.*inux/(.+?)(-[0-9.-]+)?\.so$</pattern>
                  <replacement>$1.so</replacement>
                </fileMapper>
                <fileMapper implementation="org.codehaus.plexus.components.io.filemappers.RegExpFileMapper">
                  <pattern>^amd64</pattern>
                  <replacement>x86_64</replacement>
                </fileMapper>
              </fileMappers>
              <outputDirectory>${project.build.directory}/quarkus-app/native</outputDirectory>
              <overWriteReleases>true</overWriteReleases>
            </configuration>
          </execution>
        </executions>
      </plugin>

      <!-- The client jar and its sources. -->
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <version>${jar-plugin.version}</version>
        <executions>
          <execution>
            <id>client</id>
            <phase>package</phase>
            <goals>
              <goal>jar</goal>
            </goals>
            <configuration>
              <classifier>client</classifier>
              <classesDirectory>${client.classes}</classesDirectory>
              <archive>
                <addMavenDescriptor>false</addMavenDescriptor>
                <manifestEntries>
                  <Automatic-Module-Name>io.minikafka.client</Automatic-Module-Name>
                </manifestEntries>
              </archive>
            </configuration>
          </execution>
          <execution>
            <id>client-sources</id>
            <phase>package</phase>
            <goals>
              <goal>jar</goal>
            </goals>
            <configuration>
              <classifier>client-sources</classifier>
              <classesDirectory>${project.build.sourceDirectory}</classesDirectory>
              <includes>${client.sources}</includes>
              <archive>
                <addMavenDescriptor>false</addMavenDescriptor>
              </archive>
            </configuration>
          </execution>
        </executions>
      </plugin>

      <!-- A classifier shares the broker's dependencies, so the client is also installed with a POM of its own. -->
      <plugin>
        <artifactId>maven-install-plugin</artifactId>
        <version>${install-plugin.version}</version>
        <executions>
          <execution>
            <id>client</id>
            <phase>install</phase>
            <goals>
              <goal>install-file</goal>
            </goals>
            <configuration>
              <groupId>${project.groupId}</groupId>
              <artifactId>minikafka-client</artifactId>
              <version>${project.version}</version>
              <packaging>jar</packaging>
              <generatePom>true</generatePom>
              <file>${artifact.prefix}-client.jar</file>
              <sources>${artifact.prefix}-client-sources.jar</sources>
            </configuration>
          </execution>
          <execution>
            <id>junit</id>
            <phase>install</phase>
            <goals>
              <goal>install-file</goal>
            </goals>
            <configuration>
              <groupId>${project.groupId}</groupId>
              <artifactId>minikafka-junit</artifactId>
              <version>${project.version}</version>
              <packaging>jar</packaging>
              <generatePom>true</generatePom>
              <file>${project.build.directory}/minikafka-junit-${project.version}.jar</file>
            </configuration>
          </execution>
        </executions>
      </plugin>

      <!-- target/minikafka-VERSION.tar.gz and target/minikafka-junit-VERSION.jar -->
      <plugin>
        <artifactId>maven-assembly-plugin</artifactId>
        <version>${assembly-plugin.version}</version>
        <configuration>
          <appendAssemblyId>false</appendAssemblyId>
          <attach>false</attach>
          <recompressZippedFiles>false</recompressZippedFiles>
          <tarLongFileMode>posix</tarLongFileMode>
          <overrideUid>0</overrideUid>
          <overrideGid>0</overrideGid>
          <overrideUserName>root</overrideUserName>
          <overrideGroupName>root</overrideGroupName>
        </configuration>
        <executions>
          <execution>
            <id>archive</id>
            <phase>package</phase>
            <goals>
              <goal>single</goal>
            </goals>
            <configuration>
              <descriptors>src/main/dist/assembly.xml</descriptors>
            </configuration>
          </execution>
          <execution>
            <id>junit</id>
            <phase>package</phase>
            <goals>
              <goal>single</goal>
            </goals>
            <configuration>
              <descriptors>src/main/dist/junit.xml</descriptors>
              <finalName>minikafka-junit-${project.version}</finalName>
              <archive>
                <addMavenDescriptor>false</addMavenDescriptor>
                <manifestEntries>
                  <Automatic-Module-Name>io.minikafka.junit</Automatic-Module-Name>
                </manifestEntries>
              </archive>
            </configuration>
          </execution>
        </executions>
      </plugin>

      <!-- *Test runs before packaging; *IT runs on what was packaged. Serial: small heaps, and two cores are busy. -->
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <version>${surefire-plugin.version}</version>
        <configuration>
          <argLine>@{argLine} ${jvm.flags} -Xmx1g -XX:+UseSerialGC</argLine>
          <trimStackTrace>false</trimStackTrace>
          <environmentVariables>
            <AWS_EC2_METADATA_DISABLED>true</AWS_EC2_METADATA_DISABLED>
          </environmentVariables>
          <systemPropertyVariables>
            <java.util.logging.manager>org.jboss.logmanager.LogManager</java.util.logging.manager>
            <io.netty.leakDetection.level>paranoid</io.netty.leakDetection.level>
            <!-- Finds the same leaks, without a stack trace of every read and write. -->
            <io.netty.leakDetection.acquireAndReleaseOnly>true</io.netty.leakDetection.acquireAndReleaseOnly>
            <test.fork>${surefire.forkNumber}</test.fork>
            <long>${long}</long>
          </systemPropertyVariables>
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-failsafe-plugin</artifactId>
        <version>${surefire-plugin.version}</version>
        <configuration>
          <argLine>@{argLine} ${jvm.flags} -Xmx1g -XX:+UseSerialGC ${test.jit}</argLine>
          <trimStackTrace>false</trimStackTrace>
          <systemPropertyVariables>
            <java.util.logging.manager>org.jboss.logmanager.LogManager</java.util.logging.manager>
            <it.launcher>${project.build.directory}/minikafka</it.launcher>
            <it.client.jar>${artifact.prefix}-client.jar</it.client.jar>
            <it.artifact.prefix>${artifact.prefix}</it.artifact.prefix>
            <long>${long}</long>
          </systemPropertyVariables>
          <!-- What most of these start is over before C2 has done anything for it; Launcher.AS_SHIPPED is for the others. -->
          <environmentVariables>
            <JAVA_OPTS>-XX:TieredStopAtLevel=1</JAVA_OPTS>
            <AWS_EC2_METADATA_DISABLED>true</AWS_EC2_METADATA_DISABLED>
          </environmentVariables>
          <!-- The long ones do not come last, so that all forks end together. -->
          <forkCount>${it.forks}</forkCount>
          <runOrder>alphabetical</runOrder>
        </configuration>
        <executions>
          <execution>
            <goals>
              <goal>integration-test</goal>
              <goal>verify</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- Format check and Error Prone. In a profile, so that -DskipTests does not download them. -->
    <profile>
      <id>checks</id>
      <activation>
        <property>
          <name>skipTests</name>
          <value>!true</value>
        </property>
      </activation>
      <build>
        <plugins>
          <plugin>
            <groupId>com.diffplug.spotless</groupId>
            <artifactId>spotless-maven-plugin</artifactId>
            <executions>
              <execution>
                <id>format</id>
                <phase>validate</phase>
                <goals>
                  <goal>check</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
          <!-- Error Prone runs in Maven's JVM, with the exports from .mvn/jvm.config. -->
          <plugin>
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>exec-maven-plugin</artifactId>
            <dependencies>
              <dependency>
                <groupId>com.google.errorprone</groupId>
                <artifactId>error_prone_core</artifactId>
                <version>${errorprone.version}</version>
              </dependency>
              <dependency>
                <groupId>com.uber.nullaway</groupId>
                <artifactId>nullaway</artifactId>
                <version>${nullaway.version}</version>
              </dependency>
            </dependencies>
            <executions>
              <execution>
                <id>lint</id>
                <phase>process-test-classes</phase>
                <goals>
                  <goal>java</goal>
                </goals>
                <configuration>
                  <skip>${lint.skip}</skip>
                  <mainClass>io.minikafka.build.Lint</mainClass>
                  <includePluginDependencies>true</includePluginDependencies>
                  <includeProjectDependencies>false</includeProjectDependencies>
                  <additionalClasspathElements>${project.build.testOutputDirectory}</additionalClasspathElements>
                  <cleanupDaemonThreads>false</cleanupDaemonThreads>
                  <arguments>
                    <argument>${project.basedir}</argument>
                    <argument>${project.build.outputDirectory}${path.separator}${lint.classpath}</argument>
                    <argument>
                      ${errorprone.flags} -Xep:NullAway:ERROR
                      -XepOpt:NullAway:AnnotatedPackages=io.minikafka
                      -XepOpt:NullAway:UnannotatedSubPackages=io\.minikafka\.admin\.v1
                      -XepOpt:NullAway:TreatGeneratedAsUnannotated=true
                      -XepOpt:NullAway:ExcludedFieldAnnotations=jakarta.inject.Inject,io.quarkus.grpc.GrpcClient,picocli.CommandLine.Option,picocli.CommandLine.Parameters,picocli.CommandLine.Mixin,picocli.CommandLine.Spec,picocli.CommandLine.ParentCommand
                    </argument>
                    <argument>${errorprone.flags} -Xep:NullAway:OFF</argument>
                  </arguments>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <artifactId>maven-dependency-plugin</artifactId>
            <executions>
              <execution>
                <id>lint</id>
                <phase>test-compile</phase>
                <goals>
                  <goal>build-classpath</goal>
                </goals>
                <configuration>
                  <outputProperty>lint.classpath</outputProperty>
                  <!-- Without a file, the class path is printed. -->
                  <outputFile>${project.build.directory}/lint-classpath.txt</outputFile>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- All unit tests, three classes at a time. Those that need Quarkus stay together in one process: it
         is booted once for all that have the same profile. So do those whose threads race, for the sake of
         C2, whose code leaves them more ways to meet. With -Dtest=… one process runs them all. -->
    <profile>
      <id>all-tests</id>
      <activation>
        <property>
          <name>!test</name>
        </property>
      </activation>
      <properties>
        <lint.skip>${maven.test.skip}</lint.skip>
      </properties>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-surefire-plugin</artifactId>
            <executions>
              <execution>
                <id>default-test</id>
                <configuration>
                  <forkCount>3</forkCount>
                  <!-- The simulations come first, so that all forks end together. -->
                  <runOrder>reversealphabetical</runOrder>
                  <argLine>@{argLine} ${jvm.flags} -Xmx1g -XX:+UseSerialGC ${test.jit}</argLine>
                  <excludes>
                    <exclude>${tests.apart}</exclude>
                  </excludes>
                </configuration>
              </execution>
              <execution>
                <id>apart</id>
                <goals>
                  <goal>test</goal>
                </goals>
                <configuration>
                  <includes>
                    <include>${tests.apart}</include>
                  </includes>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- Also builds target/storage and target/minikafka-storage-VERSION.tar.gz. -->
    <profile>
      <id>cluster</id>
      <properties>
        <storage.skip>false</storage.skip>
      </properties>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-assembly-plugin</artifactId>
            <executions>
              <execution>
                <id>storage</id>
                <phase>package</phase>
                <goals>
                  <goal>single</goal>
                </goals>
                <configuration>
                  <descriptors>src/main/dist/storage.xml</descriptors>
                  <finalName>minikafka-storage-${project.version}</finalName>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- Also runs the long tests against Apache Kafka and its clients. -->
    <profile>
      <id>interop</id>
      <properties>
        <it.forks>2</it.forks>
      </properties>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-failsafe-plugin</artifactId>
            <configuration>
              <systemPropertyVariables>
                <interop>true</interop>
                <!-- TlsBackPressureIT checks for leaked buffers. -->
                <io.netty.leakDetection.level>paranoid</io.netty.leakDetection.level>
              </systemPropertyVariables>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- Also runs the long tests that kill the broker under load. -->
    <profile>
      <id>chaos</id>
      <properties>
        <it.forks>1</it.forks>
        <test.jit/>
      </properties>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-failsafe-plugin</artifactId>
            <configuration>
              <systemPropertyVariables>
                <chaos>true</chaos>
              </systemPropertyVariables>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- Also runs the @Slow tests, and more seeds, crash points and kills in the @Scaled ones. -->
    <profile>
      <id>long</id>
      <properties>
        <long>true</long>
        <test.jit/>
      </properties>
    </profile>
    <!-- target/plain: the same program packaged as Quarkus does by default, without AOT caches. What bench
         start compares the start of target/minikafka with. -->
    <profile>
      <id>plain</id>
      <properties>
        <quarkus.package.jar.type>fast-jar</quarkus.package.jar.type>
        <quarkus.package.output-directory>plain/quarkus-app</quarkus.package.output-directory>
        <launcher.directory>${project.build.directory}/plain</launcher.directory>
        <train.skip>true</train.skip>
        <assembly.skipAssembly>true</assembly.skipAssembly>
      </properties>
    </profile>
    <!-- JMH microbenchmarks. The comparison with Kafka is src/bench/kafka/run. -->
    <profile>
      <id>bench</id>
      <properties>
        <!-- The benchmarks are compiled with the tests. -->
        <maven.test.skip>false</maven.test.skip>
        <bench.args/>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>build-helper-maven-plugin</artifactId>
            <version>3.6.1</version>
            <executions>
              <execution>
                <id>bench-sources</id>
                <phase>generate-test-sources</phase>
                <goals>
                  <goal>add-test-source</goal>
                </goals>
                <configuration>
                  <sources>
                    <source>src/bench/java</source>
                  </sources>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <artifactId>maven-compiler-plugin</artifactId>
            <executions>
              <execution>
                <id>default-testCompile</id>
                <configuration>
                  <annotationProcessorPaths combine.children="append">
                    <path>
                      <groupId>org.openjdk.jmh</groupId>
                      <artifactId>jmh-generator-annprocess</artifactId>
                      <version>${jmh.version}</version>
                    </path>
                  </annotationProcessorPaths>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>exec-maven-plugin</artifactId>
            <executions>
              <execution>
                <id>bench</id>
                <phase>verify</phase>
                <goals>
                  <goal>exec</goal>
                </goals>
                <configuration>
                  <executable>${java.home}/bin/java</executable>
                  <classpathScope>test</classpathScope>
                  <commandlineArgs>${jvm.flags} -classpath %classpath org.openjdk.jmh.Main ${bench.args}</commandlineArgs>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
