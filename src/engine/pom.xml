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
  <artifactId>minikafka-engine</artifactId>
  <name>engine</name>
  <description>Disk, log, partitions, topics, groups, transactions and the bucket, without Quarkus.</description>

  <properties>
    <unit.forks>3</unit.forks>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.minikafka</groupId>
      <artifactId>minikafka-common</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>com.github.luben</groupId>
      <artifactId>zstd-jni</artifactId>
    </dependency>
    <dependency>
      <groupId>at.yawk.lz4</groupId>
      <artifactId>lz4-java</artifactId>
    </dependency>
    <dependency>
      <groupId>org.xerial.snappy</groupId>
      <artifactId>snappy-java</artifactId>
    </dependency>
    <!-- Regex subscriptions: the syntax that Kafka specifies, matched in linear time. -->
    <dependency>
      <groupId>com.google.re2j</groupId>
      <artifactId>re2j</artifactId>
    </dependency>
    <!-- Connections to a bucket. The JDK's client resolves the name for each request, and tries only one address. -->
    <dependency>
      <groupId>com.squareup.okhttp3</groupId>
      <artifactId>okhttp-jvm</artifactId>
    </dependency>
    <!-- Signs requests to a bucket; loaded only with one. The SDK's S3 client would take 24 MB more memory. -->
    <dependency>
      <groupId>software.amazon.awssdk</groupId>
      <artifactId>http-auth-aws</artifactId>
    </dependency>
    <!-- Parses ~/.aws/credentials and ~/.aws/config. -->
    <dependency>
      <groupId>software.amazon.awssdk</groupId>
      <artifactId>profiles</artifactId>
    </dependency>
    <!-- Tokens of Azure's identities; loaded only with one. -->
    <dependency>
      <groupId>com.microsoft.azure</groupId>
      <artifactId>msal4j</artifactId>
    </dependency>
    <!-- Gets tokens for a gs:// bucket; loaded only with one. Google's storage client would add 43 MB of jars. -->
    <dependency>
      <groupId>com.google.auth</groupId>
      <artifactId>google-auth-library-oauth2-http</artifactId>
    </dependency>
    <dependency>
      <groupId>com.fasterxml.jackson.core</groupId>
      <artifactId>jackson-databind</artifactId>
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
      <groupId>org.apache.kafka</groupId>
      <artifactId>kafka-clients</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.code-intelligence</groupId>
      <artifactId>jazzer-junit</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>
