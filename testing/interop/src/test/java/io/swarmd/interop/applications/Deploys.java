package io.swarmd.interop.applications;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.testtools.engine.Output;

/** Assertions on the output of {@code swarmctl stack deploy}. */
final class Deploys {

  private Deploys() {}

  /** The error must blame this service, and must not come from the timeout for tasks that are still starting. */
  static void assertRejected(Output deploy, String service, String... details) {
    assertThat(deploy.exitCode()).as(deploy.text()).isEqualTo(255);
    assertThat(deploy.text()).containsPattern("(?m)^Error: (since )?the new version of service " + service + " ")
        .containsPattern("runs revision \\d+(, as before this deploy| again)").contains(details).doesNotContain("(waited ");
  }
}
