<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.minikafka</groupId>
    <artifactId>minikafka-broker-parent</artifactId>
    <version>1.0.0-SNAPSHOT</version>
    <relativePath>../broker-parent/pom.xml</relativePath>
  </parent>
  <artifactId>minikafka-admin-api</artifactId>
  <name>admin-api</name>
  <description>The gRPC messages and stubs that are generated from proto/.</description>

  <properties>
    <!-- Only a Maven property reaches the code generator; in application.properties it is ignored. -->
    <quarkus.grpc.codegen.proto-directory>${project.basedir}/../../proto</quarkus.grpc.codegen.proto-directory>
    <!-- Post-processing parses all generated code only to make stubs mockable, which no test needs. -->
    <quarkus.generate.code.grpc-post-processing.skip>true</quarkus.generate.code.grpc-post-processing.skip>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.quarkus</groupId>
      <artifactId>quarkus-grpc</artifactId>
    </dependency>
  </dependencies>

  <build>
    <resources>
      <resource>
        <directory>src/main/resources</directory>
      </resource>
      <!-- RequiredFields reads the comments, which the generated descriptors lack. -->
      <resource>
        <directory>../../proto</directory>
      </resource>
    </resources>
    <plugins>
      <plugin>
        <groupId>io.quarkus</groupId>
        <artifactId>quarkus-maven-plugin</artifactId>
        <executions>
          <execution>
            <id>stubs</id>
            <goals>
              <goal>generate-code</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
