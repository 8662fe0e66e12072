<?xml version="1.0" encoding="UTF-8"?>
<!-- The class path of StartImage.java, resolved by KafkaInstallation. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.minikafka</groupId>
  <artifactId>testcontainers-class-path</artifactId>
  <version>1</version>
  <packaging>pom</packaging>

  <dependencies>
    <dependency>
      <groupId>org.testcontainers</groupId>
      <artifactId>testcontainers-kafka</artifactId>
      <version>2.0.5</version>
    </dependency>
    <!-- The container class of Dev Services. -->
    <dependency>
      <groupId>io.quarkus</groupId>
      <artifactId>quarkus-kafka-client-deployment</artifactId>
      <version>3.33.2</version>
    </dependency>
    <dependency>
      <groupId>org.apache.kafka</groupId>
      <artifactId>kafka-clients</artifactId>
      <version>4.4.0</version>
    </dependency>
  </dependencies>
</project>
