<?xml version="1.0" encoding="UTF-8"?>
<!-- Java Aeron's SBE generator, for tests/interop/sbe-schemas.weekly.test.ts. -->
<project>
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.aeron.typescript</groupId>
  <artifactId>interop-sbe</artifactId>
  <version>1</version>
  <dependencies>
    <dependency>
      <groupId>uk.co.real-logic</groupId>
      <artifactId>sbe-tool</artifactId>
      <version>1.38.1</version>
    </dependency>
  </dependencies>
</project>
