package io.swarmd.model.stack;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.v1.DeployFailure;
import io.swarmd.api.v1.StackRevision;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RevisionTextTest {

  @ParameterizedTest
  @CsvSource({"IMAGE_MISSING, true, it failed; kept revision 1", "TASK_EXITED, true, it failed; restored revision 1",
      "TASK_EXITED, false, it failed"})
  void onlyAChangedStackIsRestored(DeployFailure.Reason reason, boolean restored, String expected) {
    StackRevision.Builder revision = StackRevision.newBuilder().setBase(1).setRestored(restored);
    revision.getFailureBuilder().setReason(reason).setMessage("it failed");

    assertThat(RevisionText.detail(revision.build())).isEqualTo(expected);
  }
}
