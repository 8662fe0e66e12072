<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <groupId>io.minikafka</groupId>
  <artifactId>minikafka-parent</artifactId>
  <version>1.0.0-SNAPSHOT</version>
  <packaging>pom</packaging>
  <name>minikafka</name>
  <description>A durable event log for Kafka clients, as one small process or a replicated cluster.</description>

  <!-- The profiles "checks", "cluster" and "bench" add the modules that a single broker does not need. -->
  <modules>
    <module>src/native-client</module>
    <module>src/broker-parent</module>
    <module>src/common</module>
    <module>src/engine</module>
    <module>src/storage-common</module>
    <module>src/cluster</module>
    <module>src/schemas</module>
    <module>src/broker</module>
    <module>src/admin-api</module>
    <module>src/bench-command</module>
    <module>src/cli</module>
    <module>src/server</module>
    <module>src/dist</module>
    <module>src/junit</module>
  </modules>

  <properties>
    <maven.compiler.release>25</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <project.reporting.outputEncoding>UTF-8</project.reporting.outputEncoding>
    <!-- Tests run in this directory. -->
    <root.directory>${maven.multiModuleProjectDirectory}</root.directory>
    <!-- What users run or copy: the launcher, the archives and the published jars. -->
    <dist.directory>${root.directory}/target</dist.directory>
    <!-- Set by a coverage tool; empty in the default build. -->
    <argLine/>
    <jvm.flags>--enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow</jvm.flags>

    <!-- JVMs for a module's unit tests. Each must warm up, so only modules with many tests raise it. -->
    <unit.forks>1</unit.forks>
    <!-- The longest tests should come first, so that all forks end together. -->
    <unit.order>reversealphabetical</unit.order>
    <!-- Test JVMs spend much of their time loading classes and touching new memory. The packaged programs that
         they start do verify their bytecode. Only Linux has the option for huge pages. -->
    <test.jvm>-Xmx1g -XX:+UseSerialGC -XX:MetaspaceSize=256m
      -XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote
      -XX:+IgnoreUnrecognizedVMOptions -XX:+UseTransparentHugePages -Xlog:pagesize=off</test.jvm>
    <!-- Tests set LANG and drop these. Without a UTF-8 locale, Java garbles file names and the arguments of the
         programs that it starts. Tests also compare the system's error messages. -->
    <locale.variables>LANGUAGE,LC_ALL,LC_CTYPE,LC_COLLATE,LC_MESSAGES,LC_NUMERIC,LC_TIME,LC_MONETARY,LC_ADDRESS,LC_IDENTIFICATION,LC_MEASUREMENT,LC_NAME,LC_PAPER,LC_TELEPHONE</locale.variables>
    <!-- A module's own options for its test JVMs. -->
    <test.flags/>
    <!-- More than two processors need: tests also wait, for timeouts and for the disk. -->
    <it.forks>3</it.forks>
    <it.leak.detection>simple</it.leak.detection>
    <!-- Short tests end before C2 has paid for the processor that it takes. -->
    <test.jit>-XX:TieredStopAtLevel=1</test.jit>
    <!-- true: @Scaled tests run their long form. -->
    <long>false</long>

    <!-- The annotations in io.minikafka.suite tag the tests, and the profiles below select tags. An empty
         property does not filter. -Dtest and -Dit.test run whole classes, without these filters. -->
    <unit.included/>
    <unit.excluded>extended</unit.excluded>
    <it.included>quick</it.included>
    <it.excluded/>
    <!-- The unit tests that run in a JVM of their own. A plain verify leaves them out. -->
    <apart.included>racing | io.quarkus.test.junit.QuarkusTest</apart.included>
    <apart.skip>true</apart.skip>
    <!-- The profiles long, interop and chaos each empty one of these. The other long tests must be named. -->
    <slow.excluded>slow</slow.excluded>
    <interop.excluded>interop</interop.excluded>
    <chaos.excluded>chaos</chaos.excluded>
    <long.excluded>${slow.excluded},${interop.excluded},${chaos.excluded},upgrade,shipped,fuzz,measurement</long.excluded>

    <!-- To upgrade Quarkus:
         1. Remove each override below, and the pins in src/broker-parent/pom.xml, that the new BOM makes needless.
         2. Review DataPort, ClusterPorts, Relays, LocalCall and net.http, which use the impl packages of Vert.x.
            Review SettingsReader, HealthGrpcService, HostFilter and the filters in frontend.http and
            frontend.grpc.http, which use Quarkus's runtime classes. Review PausableInput, which depends on how
            Netty's epoll transport reads after a disconnect, and run PausableInputTest and DepartureMemoryTest on
            Linux. Look for new and changed defaults in META-INF/quarkus-config-doc of Quarkus's jars.
         3. If the layout of target/quarkus-app changes, update the launcher, trim-natives, BenchCurves and
            src/benchmarks/run.
         4. Run ".ci/release long-commands long small-pod images", compare "minikafka bench start" before and
            after, and try a live reload. -->
    <quarkus.version>3.40.2.1</quarkus.version>
    <!-- Newer than in the Quarkus BOM or in BookKeeper. Netty 4.2, Vert.x 5 and Jackson 3 need Quarkus 4,
         and gRPC 1.83 needs Netty 4.2. -->
    <netty.version>4.1.142.Final</netty.version>
    <jackson.version>2.23.1</jackson.version>
    <vertx.version>4.5.38</vertx.version>
    <micrometer.version>1.18.1</micrometer.version>
    <grpc.version>1.82.4</grpc.version>
    <protobuf.version>4.37.1</protobuf.version>
    <google-protos.version>2.85.0</google-protos.version>
    <gson.version>2.15.0</gson.version>
    <guava.version>33.8.0-jre</guava.version>
    <commons-lang.version>3.22.0</commons-lang.version>
    <commons-collections.version>4.6.0</commons-collections.version>
    <commons-configuration.version>2.15.1</commons-configuration.version>
    <!-- To upgrade Kafka:
         1. Set the same version in the POMs under src/system-tests/programs, and raise the codecs below if it has newer ones.
         2. Review frontend.kafka and cli.importer, which use the internals of org.apache.kafka.common.
         3. Each API's versions are listed in a register method, such as AdminApis.register. Raise one only after
            handling its new fields.
         4. Run ".ci/release apache-kafka import interop fuzz-requests fuzz-batches". -->
    <kafka.version>4.4.0</kafka.version>
    <!-- Newer than in kafka-clients and in the Quarkus BOM, for security fixes. -->
    <zstd.version>1.6.0-3</zstd.version>
    <lz4.version>1.17.1</lz4.version>
    <snappy.version>1.1.10.13</snappy.version>
    <!-- The client of cluster mode. 4.18 needs Netty 4.2, so src/storage-node/pom.xml sets its own version until
         Quarkus uses that. bookkeeper.peer and FreeSpacePlacement are compiled against this version and run on both.

         To upgrade BookKeeper:
         1. Compare EntryStore, NodeStorage, CheckedEntryLogger, GuardedBookie, Registration and FreeSpacePlacement
            with the new source of their superclasses. EntryStore must write the same files as a flush of
            BookKeeper's write cache.
         2. Check the workarounds below. Only bookkeeper.peer.Internals opens non-public members; add no more uses.
         3. Run the parts chaos and upgrade of .ci/release, and every part whose name starts with "cluster-".

         The workarounds, and when each can go:
         * WriteCacheLock replaces the private field writeCacheRotationLock. It can go when WriteCacheRaceIT fails
           because an entry stays intact without it.
         * CheckedEntryLogger calls the non-public prepareSortedLedgerStorageCheckpoint. It can go when BookKeeper's
           flush waits for the previous file's fsync, and fails after any failed write or fsync.
         * ZooKeeperSession and SessionDriver can go when BookKeeper's ZooKeeper client keeps only one connection
           attempt during an outage.
         * RequestTimeouts uses three non-public members of BookieClientImpl, and AutoRecovery reads
           AutoRecoveryMain.bkc for it. It can go when RequestTimeoutsTest passes without it.
         * DeletedEntryPurge uses non-public members to roll and compact files. It can go when BookKeeper has an
           API for that.
         * LedgerScan can go when the client's listing of ledgers continues after the first 10,000 IDs. -->
    <bookkeeper.version>4.17.3</bookkeeper.version>
    <!-- The newest of the line that BookKeeper is built with. After an upgrade, run the parts of step 3 above. -->
    <zookeeper.version>3.9.7</zookeeper.version>
    <metrics-core.version>4.2.40</metrics-core.version>
    <msal4j.version>1.26.1</msal4j.version>
    <nimbus-oidc.version>11.39.1</nimbus-oidc.version>
    <!-- What that SDK is built with. The Quarkus BOM has an older one. -->
    <nimbus-jose.version>10.11.2</nimbus-jose.version>
    <!-- Fencing needs each PUT sent once. After an upgrade, compare RetryAndFollowUpInterceptor with bucket.http.Connections. -->
    <okhttp.version>5.5.1</okhttp.version>
    <aws.version>2.61.10</aws.version>
    <google-auth.version>1.61.0</google-auth.version>
    <google-http.version>2.2.1</google-http.version>
    <cel.version>0.15.0</cel.version>
    <wire.version>7.2.2</wire.version>
    <!-- 3.x needs Jackson 3. -->
    <json-schema-validator.version>2.0.8</json-schema-validator.version>
    <java-diff-utils.version>4.18</java-diff-utils.version>
    <htmx.version>2.0.11</htmx.version>
    <uplot.version>1.6.30</uplot.version>
    <selenium.version>4.55.0</selenium.version>
    <jazzer.version>0.30.0</jazzer.version>
    <jspecify.version>1.0.1</jspecify.version>
    <hdrhistogram.version>2.2.2</hdrhistogram.version>
    <xchart.version>4.0.4</xchart.version>
    <archunit.version>1.5.1</archunit.version>
    <japicmp.version>1.1.0</japicmp.version>
    <errorprone.version>2.54.0</errorprone.version>
    <jmh.version>1.37</jmh.version>
    <nullaway.version>0.14.4</nullaway.version>
    <google-java-format.version>2.0.0</google-java-format.version>

    <junit.version>6.1.3</junit.version>
    <surefire-plugin.version>3.7.0</surefire-plugin.version>

    <!-- -DskipTests only builds the product: no test compilation, format check or Error Prone. -->
    <skipTests>false</skipTests>
    <maven.test.skip>${skipTests}</maven.test.skip>
    <unit.skip>${maven.test.skip}</unit.skip>
    <!-- The profiles "extended" and "all" turn Error Prone and the format check on. -->
    <lint.skip>true</lint.skip>
    <spotless.check.skip>true</spotless.check.skip>

    <!-- true: no AOT caches; everything starts as plain Java does. -->
    <train.skip>false</train.skip>
    <!-- Where minikafka goes: beside quarkus-app. -->
    <launcher.directory>${dist.directory}</launcher.directory>
  </properties>

  <build>
    <pluginManagement>
      <plugins>
        <plugin>
          <artifactId>maven-compiler-plugin</artifactId>
          <version>3.16.0</version>
          <configuration>
            <parameters>true</parameters>
            <showWarnings>true</showWarnings>
          </configuration>
        </plugin>
        <plugin>
          <artifactId>maven-resources-plugin</artifactId>
          <version>3.5.0</version>
          <configuration>
            <propertiesEncoding>UTF-8</propertiesEncoding>
          </configuration>
        </plugin>
        <plugin>
          <artifactId>maven-jar-plugin</artifactId>
          <version>3.5.1</version>
          <configuration>
            <archive>
              <addMavenDescriptor>false</addMavenDescriptor>
            </archive>
          </configuration>
        </plugin>
        <plugin>
          <artifactId>maven-dependency-plugin</artifactId>
          <version>3.11.0</version>
        </plugin>
        <plugin>
          <artifactId>maven-install-plugin</artifactId>
          <version>3.2.0</version>
        </plugin>
        <plugin>
          <artifactId>maven-assembly-plugin</artifactId>
          <version>3.8.0</version>
          <configuration>
            <appendAssemblyId>false</appendAssemblyId>
            <outputDirectory>${dist.directory}</outputDirectory>
            <attach>false</attach>
            <recompressZippedFiles>false</recompressZippedFiles>
            <tarLongFileMode>posix</tarLongFileMode>
            <overrideUid>0</overrideUid>
            <overrideGid>0</overrideGid>
            <overrideUserName>root</overrideUserName>
            <overrideGroupName>root</overrideGroupName>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.codehaus.mojo</groupId>
          <artifactId>exec-maven-plugin</artifactId>
          <version>3.8.1</version>
        </plugin>
        <plugin>
          <groupId>io.quarkus</groupId>
          <artifactId>quarkus-maven-plugin</artifactId>
          <version>${quarkus.version}</version>
          <extensions>true</extensions>
          <!-- For quarkus:dev, which visits every module and runs only the server. -->
          <configuration>
            <warnIfBuildGoalMissing>false</warnIfBuildGoalMissing>
            <workingDir>${root.directory}</workingDir>
          </configuration>
        </plugin>
        <plugin>
          <groupId>com.diffplug.spotless</groupId>
          <artifactId>spotless-maven-plugin</artifactId>
          <version>3.12.0</version>
          <configuration>
            <java>
              <includes>
                <include>src/main/java/**/*.java</include>
                <include>src/test/java/**/*.java</include>
                <include>programs/**/*.java</include>
              </includes>
              <googleJavaFormat>
                <version>${google-java-format.version}</version>
              </googleJavaFormat>
            </java>
          </configuration>
        </plugin>
        <!-- *Test runs before packaging; *IT runs on what was packaged. Serial: small heaps, and two cores are busy. -->
        <plugin>
          <artifactId>maven-surefire-plugin</artifactId>
          <version>${surefire-plugin.version}</version>
          <configuration>
            <argLine>@{argLine} ${jvm.flags} ${test.flags} ${test.jvm}</argLine>
            <workingDirectory>${root.directory}</workingDirectory>
            <reportsDirectory>${dist.directory}/surefire-reports</reportsDirectory>
            <!-- A test that -Dtest names is in only one of the modules. mvnw fails if it is in none. -->
            <failIfNoSpecifiedTests>false</failIfNoSpecifiedTests>
            <trimStackTrace>false</trimStackTrace>
            <environmentVariables>
              <AWS_EC2_METADATA_DISABLED>true</AWS_EC2_METADATA_DISABLED>
              <NO_GCE_CHECK>true</NO_GCE_CHECK>
              <GOOGLE_APPLICATION_CREDENTIALS/>
              <CLOUDSDK_CONFIG>/dev/null</CLOUDSDK_CONFIG>
              <LANG>C.UTF-8</LANG>
            </environmentVariables>
            <excludedEnvironmentVariables>${locale.variables}</excludedEnvironmentVariables>
            <systemPropertyVariables>
              <io.netty.leakDetection.level>paranoid</io.netty.leakDetection.level>
              <!-- Finds the same leaks, without a stack trace of every read and write. -->
              <io.netty.leakDetection.acquireAndReleaseOnly>true</io.netty.leakDetection.acquireAndReleaseOnly>
              <test.fork>${surefire.forkNumber}</test.fork>
              <long>${long}</long>
              <test.filtered>true</test.filtered>
            </systemPropertyVariables>
          </configuration>
        </plugin>
        <!-- Bound only in system-tests. .ci/release calls it in every module, for the long tests. -->
        <plugin>
          <artifactId>maven-failsafe-plugin</artifactId>
          <version>${surefire-plugin.version}</version>
          <configuration>
            <argLine>@{argLine} ${jvm.flags} ${test.flags} ${test.jvm} ${test.jit}</argLine>
            <workingDirectory>${root.directory}</workingDirectory>
            <reportsDirectory>${dist.directory}/failsafe-reports</reportsDirectory>
            <trimStackTrace>false</trimStackTrace>
            <systemPropertyVariables>
              <it.launcher>${dist.directory}/minikafka</it.launcher>
              <it.client.jar>${dist.directory}/minikafka-${project.version}-client.jar</it.client.jar>
              <it.artifact.prefix>${dist.directory}/minikafka-${project.version}</it.artifact.prefix>
              <long>${long}</long>
              <test.filtered>true</test.filtered>
              <io.netty.leakDetection.level>${it.leak.detection}</io.netty.leakDetection.level>
            </systemPropertyVariables>
            <!-- What most of these start is over before C2 has done anything for it; Launcher.AS_SHIPPED is for the others. -->
            <environmentVariables>
              <JAVA_OPTS>-XX:TieredStopAtLevel=1</JAVA_OPTS>
              <MVNW_SETTINGS>${session.request.userSettingsFile.path}</MVNW_SETTINGS>
              <MVNW_GLOBAL_SETTINGS>${session.request.globalSettingsFile.path}</MVNW_GLOBAL_SETTINGS>
              <MVNW_LOCAL_REPOSITORY>${settings.localRepository}</MVNW_LOCAL_REPOSITORY>
              <!-- Failsafe cannot take a bare boolean. -->
              <MVNW_MODE>offline=${settings.offline}</MVNW_MODE>
              <AWS_EC2_METADATA_DISABLED>true</AWS_EC2_METADATA_DISABLED>
              <NO_GCE_CHECK>true</NO_GCE_CHECK>
              <GOOGLE_APPLICATION_CREDENTIALS/>
              <CLOUDSDK_CONFIG>/dev/null</CLOUDSDK_CONFIG>
              <LANG>C.UTF-8</LANG>
            </environmentVariables>
            <excludedEnvironmentVariables>${locale.variables}</excludedEnvironmentVariables>
            <includes>
              <include>*IT</include>
            </includes>
            <!-- The long ones do not come last, so that all forks end together. -->
            <forkCount>${it.forks}</forkCount>
            <runOrder>alphabetical</runOrder>
          </configuration>
        </plugin>
      </plugins>
    </pluginManagement>

    <plugins>
      <plugin>
        <artifactId>maven-enforcer-plugin</artifactId>
        <version>3.8.0</version>
        <inherited>false</inherited>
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
                  <version>[3.10,)</version>
                  <message>minikafka is built with Maven 3.10 or newer: use ./mvnw, which fetches it.</message>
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
    </plugins>
  </build>

  <profiles>
    <!-- The format check, and the modules that only tests need. -DskipTests downloads none of it. -->
    <profile>
      <id>checks</id>
      <activation>
        <property>
          <name>skipTests</name>
          <value>!true</value>
        </property>
      </activation>
      <modules>
        <module>src/storage-node</module>
        <module>src/system-tests</module>
        <module>src/benchmarks</module>
      </modules>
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
          <!-- For Error Prone, which system-tests runs on all modules. -->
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
                  <skip>${lint.skip}</skip>
                  <excludeTypes>pom</excludeTypes>
                  <outputFile>${project.build.directory}/lint-classpath.txt</outputFile>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- The unit tests. Those that need Quarkus stay together in one process: it
         is booted once for all that have the same profile. So do those whose threads race, for the sake of
         C2, whose code leaves them more ways to meet. With -Dtest=… one process runs them all. -->
    <profile>
      <id>unit-tests</id>
      <activation>
        <property>
          <name>!test</name>
        </property>
      </activation>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-surefire-plugin</artifactId>
            <configuration>
              <includes>
                <include>*Test</include>
              </includes>
            </configuration>
            <executions>
              <execution>
                <id>default-test</id>
                <configuration>
                  <skip>${unit.skip}</skip>
                  <forkCount>${unit.forks}</forkCount>
                  <runOrder>${unit.order}</runOrder>
                  <argLine>@{argLine} ${jvm.flags} ${test.flags} ${test.jvm} ${test.jit}</argLine>
                  <groups>${unit.included}</groups>
                  <excludedGroups>${unit.excluded},${apart.included},${long.excluded}</excludedGroups>
                  <systemPropertyVariables>
                    <!-- Otherwise Quarkus builds its application as soon as JUnit loads a @QuarkusTest to read its tags. -->
                    <prod.mode.tests>true</prod.mode.tests>
                  </systemPropertyVariables>
                </configuration>
              </execution>
              <execution>
                <id>apart</id>
                <goals>
                  <goal>test</goal>
                </goals>
                <configuration>
                  <skip>${apart.skip}</skip>
                  <groups>${apart.included}</groups>
                  <excludedGroups>${long.excluded}</excludedGroups>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- The process tests, unless -Dit.test names them. -->
    <profile>
      <id>process-tests</id>
      <activation>
        <property>
          <name>!it.test</name>
        </property>
      </activation>
      <build>
        <pluginManagement>
          <plugins>
            <plugin>
              <artifactId>maven-failsafe-plugin</artifactId>
              <configuration>
                <groups>${it.included}</groups>
                <excludedGroups>${it.excluded},${long.excluded}</excludedGroups>
              </configuration>
            </plugin>
          </plugins>
        </pluginManagement>
      </build>
    </profile>
    <!-- The format check, Error Prone, and exactly the default tests that a plain verify leaves out. -->
    <profile>
      <id>extended</id>
      <properties>
        <unit.included>extended</unit.included>
        <unit.excluded/>
        <apart.skip>${unit.skip}</apart.skip>
        <it.included/>
        <it.excluded>quick</it.excluded>
        <lint.skip>false</lint.skip>
        <spotless.check.skip>false</spotless.check.skip>
      </properties>
    </profile>
    <!-- A plain verify and -Pextended in one run. -->
    <profile>
      <id>all</id>
      <properties>
        <unit.excluded/>
        <apart.skip>${unit.skip}</apart.skip>
        <it.included/>
        <lint.skip>false</lint.skip>
        <spotless.check.skip>false</spotless.check.skip>
      </properties>
    </profile>
    <!-- -Dmodule=NAME runs all unit tests of that module only. -->
    <profile>
      <id>one-module</id>
      <activation>
        <property>
          <name>module</name>
        </property>
      </activation>
      <properties>
        <unit.skip>${is.other.module}</unit.skip>
        <unit.excluded/>
        <apart.skip>${unit.skip}</apart.skip>
        <it.included/>
        <lint.skip>true</lint.skip>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>build-helper-maven-plugin</artifactId>
            <version>3.9.1</version>
            <executions>
              <execution>
                <id>one-module</id>
                <goals>
                  <goal>regex-property</goal>
                </goals>
                <configuration>
                  <name>is.other.module</name>
                  <value>${project.name}</value>
                  <regex>^(?!${module}$).+</regex>
                  <replacement>true</replacement>
                  <failIfNoMatch>false</failIfNoMatch>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- -Dit.test=CLASS runs only the unit tests that -Dtest names. -->
    <profile>
      <id>named-process-tests</id>
      <activation>
        <property>
          <name>it.test</name>
        </property>
      </activation>
      <properties>
        <unit.skip>true</unit.skip>
        <lint.skip>true</lint.skip>
      </properties>
    </profile>
    <!-- Also builds target/storage and target/minikafka-storage-VERSION.tar.gz. -->
    <profile>
      <id>cluster</id>
      <modules>
        <module>src/storage-node</module>
      </modules>
    </profile>
    <!-- Also runs the @Slow tests, and more seeds, crash points and kills in the @Scaled ones. -->
    <profile>
      <id>long</id>
      <properties>
        <long>true</long>
        <slow.excluded/>
        <unit.excluded/>
        <apart.skip>${unit.skip}</apart.skip>
        <it.included/>
        <test.jit/>
      </properties>
    </profile>
    <!-- Also runs the long tests against Apache Kafka and its clients. -->
    <profile>
      <id>interop</id>
      <properties>
        <interop.excluded/>
        <unit.excluded/>
        <apart.skip>${unit.skip}</apart.skip>
        <it.included/>
        <it.forks>2</it.forks>
        <!-- TlsBackPressureIT checks for leaked buffers. -->
        <it.leak.detection>paranoid</it.leak.detection>
      </properties>
    </profile>
    <!-- Also runs the long tests that kill the broker under load. -->
    <profile>
      <id>chaos</id>
      <properties>
        <chaos.excluded/>
        <unit.excluded/>
        <apart.skip>${unit.skip}</apart.skip>
        <it.included/>
        <it.forks>1</it.forks>
        <test.jit/>
      </properties>
    </profile>
    <!-- Builds the benchmarks under -DskipTests too. They use the tests' fixtures. -->
    <profile>
      <id>bench</id>
      <modules>
        <module>src/storage-node</module>
        <module>src/system-tests</module>
        <module>src/benchmarks</module>
      </modules>
      <properties>
        <maven.test.skip>false</maven.test.skip>
      </properties>
    </profile>
    <!-- target/plain: the same program packaged as Quarkus does by default, without AOT caches. What bench
         start compares the start of target/minikafka with. -->
    <profile>
      <id>plain</id>
      <properties>
        <quarkus.package.jar.type>fast-jar</quarkus.package.jar.type>
        <launcher.directory>${dist.directory}/plain</launcher.directory>
        <train.skip>true</train.skip>
        <assembly.skipAssembly>true</assembly.skipAssembly>
      </properties>
    </profile>
  </profiles>
</project>
