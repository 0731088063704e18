<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.swarmd</groupId>
    <artifactId>swarmd-parent</artifactId>
    <version>${revision}</version>
    <relativePath>../..</relativePath>
  </parent>
  <artifactId>faults</artifactId>
  <description>Real managers under faults, and a checker of what they answered.</description>

  <dependencies>
    <dependency>
      <groupId>io.swarmd</groupId>
      <artifactId>swarmd</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>io.swarmd</groupId>
      <artifactId>csi</artifactId>
      <version>${project.version}</version>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.swarmd</groupId>
      <artifactId>test-tools</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.assertj</groupId>
      <artifactId>assertj-core</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <systemPropertyVariables>
            <faults.minutes>${faults.minutes}</faults.minutes>
            <faults.managers>${faults.managers}</faults.managers>
            <faults.seed>${faults.seed}</faults.seed>
            <load.minutes>${load.minutes}</load.minutes>
            <load.clients>${load.clients}</load.clients>
          </systemPropertyVariables>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <properties>
    <skipTests>${longer.skip}</skipTests>
    <longer.groups/>
    <!-- Of the soak: -Dgroups=soak -DexcludedGroups= -Dfaults.minutes=15 -->
    <faults.minutes>10</faults.minutes>
    <faults.managers>5</faults.managers>
    <faults.seed>1</faults.seed>
    <!-- Of the load: -Dgroups=soak -DexcludedGroups= -Dtest=LoadSoakTest -->
    <load.minutes>5</load.minutes>
    <load.clients>64</load.clients>
  </properties>
</project>
