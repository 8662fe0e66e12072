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
  <artifactId>minikafka-schemas</artifactId>
  <name>schemas</name>
  <description>Avro, Protobuf and JSON Schema.</description>

  <dependencies>
    <dependency>
      <groupId>io.minikafka</groupId>
      <artifactId>minikafka-engine</artifactId>
      <version>${project.version}</version>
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
    <!-- Parses the Protobuf schemas of a registry; loaded at the first one. The exclusions generate code. -->
    <dependency>
      <groupId>com.squareup.wire</groupId>
      <artifactId>wire-schema-jvm</artifactId>
    </dependency>
    <!-- Validates records before they are written with a JSON Schema; loaded at the first one. -->
    <dependency>
      <groupId>com.networknt</groupId>
      <artifactId>json-schema-validator</artifactId>
    </dependency>
    <dependency>
      <groupId>com.google.protobuf</groupId>
      <artifactId>protobuf-java-util</artifactId>
    </dependency>
    <dependency>
      <groupId>com.google.api.grpc</groupId>
      <artifactId>proto-google-common-protos</artifactId>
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
  </dependencies>
</project>
