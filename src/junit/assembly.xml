<?xml version="1.0" encoding="UTF-8"?>
<assembly xmlns="http://maven.apache.org/ASSEMBLY/2.2.0">
  <id>junit</id>
  <formats>
    <format>jar</format>
  </formats>
  <includeBaseDirectory>false</includeBaseDirectory>
  <fileSets>
    <fileSet>
      <directory>${project.build.outputDirectory}</directory>
      <outputDirectory/>
    </fileSet>
    <!-- Class loaders do not look into nested jars, so tests see none of the broker's libraries. -->
    <fileSet>
      <directory>${dist.directory}</directory>
      <outputDirectory>META-INF/minikafka</outputDirectory>
      <includes>
        <include>minikafka</include>
        <include>minikafka-train</include>
        <include>quarkus-app/**</include>
      </includes>
      <excludes>
        <exclude>quarkus-app/*.aot*</exclude>
      </excludes>
    </fileSet>
  </fileSets>
</assembly>
