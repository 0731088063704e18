<?xml version="1.0" encoding="UTF-8"?>
<!DOCTYPE module PUBLIC "-//Checkstyle//DTD Checkstyle Configuration 1.3//EN" "https://checkstyle.org/dtds/configuration_1_3.dtd">
<!-- What files keep that were added since the release: .ci/lint chooses them. -->
<module name="Checker">
  <module name="FileLength">
    <property name="max" value="600"/>
  </module>
  <module name="LineLength">
    <property name="max" value="130"/>
    <!-- Rows of tables in tests are as long as they need to be. -->
    <property name="ignorePattern" value="^ +arguments\(|( \| .*){2}"/>
  </module>
  <module name="FileTabCharacter"/>
  <module name="NewlineAtEndOfFile"/>
  <module name="RegexpSingleline">
    <property name="format" value="\s+$"/>
    <property name="message" value="There are spaces at the end of the line."/>
  </module>
  <module name="RegexpSingleline">
    <property name="format" value="(?i)^\s*(/?\*|//).*(?&lt;![-./&quot;])\b(doors?|folders?|sheets?|mend(s|ed)?|under way|needs? a look|processor time)\b(?!-)"/>
    <property name="message" value="Use the standard term: proxy, directory, the path of the page, fix, in progress, alert, CPU time."/>
  </module>

  <module name="TreeWalker">
    <module name="IllegalIdentifierName">
      <!-- DoorSettings is a name on the wire. -->
      <property name="format" value="^(?!(.*_)?((?&lt;!AT_)MOST|LONGEST|LARGEST|PATIENCE|DOORS?)(_|$)|door|mend|.*Door(?!Settings))"/>
      <message key="name.invalidPattern" value="Rename {0} with a standard term, such as MAX_, _TIMEOUT, proxy or fix."/>
    </module>
    <module name="AvoidStarImport"/>
    <module name="UnusedImports"/>
    <module name="RedundantImport"/>
    <module name="OneTopLevelClass"/>
    <module name="OneStatementPerLine"/>
    <module name="MultipleVariableDeclarations"/>
    <module name="NeedBraces"/>
    <module name="ModifierOrder"/>
    <module name="RedundantModifier"/>
    <module name="UpperEll"/>
    <module name="RegexpSinglelineJava">
      <property name="id" value="sleep"/>
      <property name="format" value="Thread\.sleep"/>
      <property name="ignoreComments" value="true"/>
      <property name="message" value="Tests wait for conditions, and the rest takes its timers from loop."/>
    </module>
    <module name="RegexpSinglelineJava">
      <property name="id" value="print"/>
      <property name="format" value="System\.(out|err)\b|printStackTrace"/>
      <property name="ignoreComments" value="true"/>
      <property name="message" value="Log by SLF4J: only programs print."/>
    </module>
  </module>

  <!-- Measurements take their time. -->
  <module name="SuppressionSingleFilter">
    <property name="id" value="sleep"/>
    <property name="files" value="[\\/]bench[\\/]"/>
  </module>
  <!-- These are programs, and tests start some. Who starts a manager by hand reads its warning there, not in the log. -->
  <module name="SuppressionSingleFilter">
    <property name="id" value="print"/>
    <property name="files" value="[\\/](bench|bin|swarmctl|examples|test|test-tools)[\\/]|ManagerLauncher|PauseGuard\.java"/>
  </module>
  <!-- The replicated log, the processes of tasks, restic and the pause guard lie below loop and wait in real time. -->
  <module name="SuppressionSingleFilter">
    <property name="id" value="sleep"/>
    <property name="files" value="[\\/](raft-store|agent)[\\/]src[\\/]main[\\/]|[\\/]main[\\/].*[\\/]restic[\\/]|PauseGuard\.java"/>
  </module>
</module>
