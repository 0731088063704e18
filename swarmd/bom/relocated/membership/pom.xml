<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.swarmd</groupId>
    <artifactId>swarmd-bom</artifactId>
    <version>${revision}</version>
    <relativePath>../..</relativePath>
  </parent>
  <artifactId>membership</artifactId>
  <packaging>pom</packaging>
  <description>A released artifact id. Its classes are in ca now.</description>

  <distributionManagement>
    <relocation>
      <artifactId>ca</artifactId>
    </relocation>
  </distributionManagement>
</project>
