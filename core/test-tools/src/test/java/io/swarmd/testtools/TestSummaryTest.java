package io.swarmd.testtools;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TestSummaryTest {

  private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");

  @TempDir private Path modules;

  private void report(String module, String name, Instant written, String cases) throws IOException {
    Path directory = Files.createDirectories(modules.resolve(module).resolve("target/surefire-reports"));
    Path file = Files.writeString(directory.resolve("TEST-" + name + ".xml"),
        "<testsuite name='a." + name + "' tests='1'>" + cases + "</testsuite>");
    Files.setLastModifiedTime(file, FileTime.from(written));
  }

  @Test
  void countsAllModulesOfThisRun() throws Exception {
    report("a", "One", START, "<testcase/><testcase/><testcase classname='a.One' name='x'><failure/></testcase>"
        + "<testcase classname='a.One' name='y'><error/></testcase><testcase><skipped/></testcase>");
    report("docs/examples/b", "Two", START.plusSeconds(1), "<testcase/>".repeat(3));
    report("b", "Old", START.minusSeconds(1), "<testcase><failure/></testcase>");
    assertThat(TestSummary.of(modules, START, _ -> true))
        .isEqualTo("failed: One.x\nfailed: One.y\n5 passed, 2 failed, 1 skipped");
  }

  @Test
  void namesEachMissingProgramOnce() throws Exception {
    report("a", "One", START, """
        <testcase name='x'><skipped message='needs ip, dig'/></testcase>
        <testcase name='y'><skipped type='T'><![CDATA[org.opentest4j.TestAbortedException: needs dig
            at io.swarmd.testtools.Tools.need]]></skipped></testcase>
        <testcase name='z'><skipped message='the kernel has no IPv6'/></testcase>""");
    assertThat(TestSummary.of(modules, START, _ -> true))
        .isEqualTo("0 passed, 0 failed, 3 skipped (more tests run with: dig, ip)");
  }

  @Test
  void skipsThatAreNotAllowedCountAsFailures() throws Exception {
    report("a", "One", START, """
        <testcase classname='a.One(longer)'><skipped><![CDATA[org.opentest4j.TestAbortedException: Assumption failed: no CDI
            at a.One.x]]></skipped></testcase>
        <testcase classname='a.One(longer)'><skipped message='needs chromium'/></testcase>
        <testcase classname='a.Two(longer)'><skipped message='no CDI'/></testcase>""");
    assertThat(TestSummary.of(modules, START, TestSummary.allowedSkips(List.of("# (why", "", "One: no CDI"))).lines())
        .containsExactly("must not be skipped: One: needs chromium", "must not be skipped: Two: no CDI",
            "0 passed, 2 failed, 1 skipped");
  }

  @Test
  void namesTheSlowClassesOfTheQuickRun() throws Exception {
    report("a", "Slow", START, "<testcase time='3.5'/><testcase time='2.6'/>");
    report("a", "Quick", START, "<testcase time='4.9'/>");
    report("a", "Quick-longer", START, "<testcase time='60'/>");
    assertThat(TestSummary.of(modules, START, _ -> true)).isEqualTo("slow: Slow 6 s\n4 passed, 0 failed, 0 skipped");
  }
}
