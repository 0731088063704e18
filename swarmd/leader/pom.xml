<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.swarmd</groupId>
    <artifactId>swarmd-parent</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <relativePath>../..</relativePath>
  </parent>
  <artifactId>leader</artifactId>
  <description>The control loops of the leader, in one list.</description>

  <dependencies>
    <dependency>
      <groupId>io.swarmd</groupId>
      <artifactId>ca</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>io.swarmd</groupId>
      <artifactId>orchestrator</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>io.swarmd</groupId>
      <artifactId>scheduler</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>io.swarmd</groupId>
      <artifactId>allocator</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>io.swarmd</groupId>
      <artifactId>volumes</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>io.swarmd</groupId>
      <artifactId>control-api</artifactId>
      <version>${project.version}</version>
    </dependency>
  </dependencies>
</project>
