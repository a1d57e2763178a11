<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>com.amazonaws</groupId>
  <artifactId>cloudhsm</artifactId>
  <version>@VERSION@</version>
  <name>Strongroom JCE provider</name>
  <description>Replaces the JCE provider of AWS CloudHSM for clusters of Strongroom. Not published by AWS.</description>
</project>
