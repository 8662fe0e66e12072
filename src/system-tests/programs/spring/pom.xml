<?xml version="1.0" encoding="UTF-8"?>
<!-- The class path of OrderListener.java, resolved by KafkaInstallation. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.minikafka</groupId>
  <artifactId>spring-class-path</artifactId>
  <version>1</version>
  <packaging>pom</packaging>

  <dependencies>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-starter-kafka</artifactId>
      <version>4.2.1</version>
    </dependency>
  </dependencies>
</project>
