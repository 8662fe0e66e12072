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
  <artifactId>minikafka-common</artifactId>
  <name>common</name>
  <description>Text and timer utilities that are not part of the client's API.</description>

  <dependencies>
    <dependency>
      <groupId>io.minikafka</groupId>
      <artifactId>minikafka-client</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>commons-io</groupId>
      <artifactId>commons-io</artifactId>
    </dependency>
    <dependency>
      <groupId>org.apache.commons</groupId>
      <artifactId>commons-text</artifactId>
    </dependency>

    <dependency>
      <groupId>io.minikafka</groupId>
      <artifactId>minikafka-client</artifactId>
      <version>${project.version}</version>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <resources>
      <!-- For commit.properties. -->
      <resource>
        <directory>src/main/resources</directory>
        <filtering>true</filtering>
      </resource>
    </resources>
  </build>
</project>
