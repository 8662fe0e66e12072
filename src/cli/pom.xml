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
  <artifactId>minikafka-cli</artifactId>
  <name>cli</name>
  <description>Every command except serve.</description>

  <dependencies>
    <dependency>
      <groupId>io.minikafka</groupId>
      <artifactId>minikafka-engine</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>io.minikafka</groupId>
      <artifactId>minikafka-admin-api</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>io.minikafka</groupId>
      <artifactId>minikafka-bench</artifactId>
      <version>${project.version}</version>
    </dependency>
    <!-- Plain picocli, not the Quarkus extension: a command line must not boot the service. -->
    <dependency>
      <groupId>info.picocli</groupId>
      <artifactId>picocli</artifactId>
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
    <!-- Reads the file of `minikafka apply`; the broker never loads it. -->
    <dependency>
      <groupId>org.snakeyaml</groupId>
      <artifactId>snakeyaml-engine</artifactId>
    </dependency>
    <dependency>
      <groupId>org.apache.kafka</groupId>
      <artifactId>kafka-clients</artifactId>
    </dependency>

    <dependency>
      <groupId>io.minikafka</groupId>
      <artifactId>minikafka-client</artifactId>
      <version>${project.version}</version>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.minikafka</groupId>
      <artifactId>minikafka-common</artifactId>
      <version>${project.version}</version>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.minikafka</groupId>
      <artifactId>minikafka-engine</artifactId>
      <version>${project.version}</version>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.minikafka</groupId>
      <artifactId>minikafka-bench</artifactId>
      <version>${project.version}</version>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>
