package io.swarmd.testtools;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;
import static org.junit.platform.testkit.engine.EventConditions.event;
import static org.junit.platform.testkit.engine.EventConditions.skippedWithReason;
import static org.junit.platform.testkit.engine.EventConditions.test;

import org.junit.jupiter.api.Test;
import org.junit.platform.launcher.TagFilter;
import org.junit.platform.testkit.engine.EngineTestKit;
import org.junit.platform.testkit.engine.Events;
import org.opentest4j.TestAbortedException;

class NeedsTest {

  @Test
  void namesMissingPrograms() {
    assertThatThrownBy(() -> Tools.need(false, "sh", "no-such-program", "nor-this"))
        .isInstanceOf(TestAbortedException.class).hasMessage("needs no-such-program, nor-this");
    assertThatCode(() -> Tools.need(false, "sh")).doesNotThrowAnyException();
  }

  @Test
  void aQuickTestMayNeedNothing() {
    assertThatThrownBy(() -> Tools.need(true, "sh"))
        .isInstanceOf(AssertionError.class).hasMessage("a test that needs sh must have @Tag(\"longer\")");
  }

  @Test
  void quickRunExcludesTestsWithRequirements() {
    EngineTestKit.engine("junit-jupiter").selectors(selectClass(Sample.class)).filters(TagFilter.excludeTags("longer"))
        .execute().testEvents().assertStatistics(counts -> counts.started(0).skipped(0));
  }

  /** Run by the test below only: an outcome of its own would be counted in every summary. */
  static class Sample {
    @Test
    @Needs({"sh", "no-such-program"})
    void skipped() {}

    @Test
    @Needs("sh")
    void runs() {}
  }

  @Test
  void skipsTheTestsThatNeedIt() {
    Events tests = EngineTestKit.engine("junit-jupiter").selectors(selectClass(Sample.class)).execute().testEvents();
    tests.assertStatistics(counts -> counts.skipped(1).succeeded(1));
    tests.assertThatEvents().haveExactly(1, event(test("skipped()"), skippedWithReason("needs no-such-program")));
  }
}
