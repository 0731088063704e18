package io.swarmd.architecture.release;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.model.release.Release;
import io.swarmd.testtools.Checkout;
import io.swarmd.testtools.engine.Output;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs {@code bin/release} in a scratch directory, where the programs that it calls only print their arguments. */
class ReleaseScriptTest {

  private static final String TAG = "v" + Release.CURRENT;
  private static final String VERSION = Release.CURRENT + ".20270105.080000";

  @TempDir
  private Path directory;

  private Output run(String script) {
    ProcessBuilder shell = new ProcessBuilder("bash", "-ec", "PATH=$PWD/bin:$PATH\n" + script, "test", Checkout.ROOT.toString());
    shell.environment().put("TAG", TAG);
    shell.environment().put("VERSION", VERSION);
    return Output.of(shell.directory(directory.toFile()));
  }

  private String failure(String script) {
    Output output = run(script);
    assertThat(output.succeeded()).as(output.text()).isFalse();
    return output.text().strip();
  }

  @BeforeEach
  void createSourcesAndBuilds() {
    run("""
        mkdir bin amd64 arm64
        cp "$1/bin/release" bin
        for program in package gh dpkg-deb rpmbuild tini; do printf '#!/bin/sh\\necho %s "$@"\\n' $program > bin/$program; done
        printf '#!/bin/sh\\necho "$VERSION"\\n' > bin/version
        chmod +x bin/*
        for dist in amd64 arm64; do (
          cd $dist
          for file in swarmd_${VERSION}_$dist.{deb,rpm,tar.gz} swarmctl_$VERSION.{tar.gz,zip}; do echo $dist > $file; done
          sha256sum swarm* > SHA256SUMS
        ) done""").orFail();
  }

  @Test
  void aBuildHasItsReleaseAsMavenVersion() {
    assertThat(run("bin/release build $TAG -o").orFail()).isEqualTo("package -Drevision=" + Release.CURRENT + ".0 -o");
  }

  @ParameterizedTest
  @ValueSource(strings = {"v0.1", "v0", "${TAG}0", "$TAG.0", "v$VERSION", "${TAG#v}", "''"})
  void everyStepRejectsAnotherTag(String tag) {
    for (String step : new String[] {"build TAG", "collect TAG amd64 arm64", "publish TAG"}) {
      assertThat(failure("bin/release " + step.replace("TAG", tag))).hasLineCount(1).endsWith("so it must be " + TAG);
    }
  }

  @Test
  void sourcesWithoutACommitAreRejected() {
    assertThat(failure("VERSION=${TAG#v}.0-SNAPSHOT bin/release build $TAG")).contains("no commit");
  }

  @Test
  void bothArchitecturesArePublishedWithTheirChecksums() {
    run("bin/release collect $TAG amd64 arm64").orFail();

    assertThat(run("cd target/release; sha256sum --check SHA256SUMS").orFail()).hasLineCount(8);
    assertThat(run("bin/release publish $TAG").orFail()).startsWith("gh release create " + TAG + " --draft")
        .contains("SHA256SUMS", "amd64.deb", "arm64.rpm");
  }

  @Test
  void anIncompleteReleaseCannotBePublished() {
    assertThat(failure("bin/release collect $TAG amd64")).contains("missing", "arm64.deb", "arm64.rpm", "arm64.tar.gz");
    assertThat(failure("bin/release publish $TAG")).contains("run collect first");
  }

  @Test
  void damagedFilesAndThoseOfOtherCommitsAreRejected() {
    assertThat(failure("touch arm64/swarmd_0.1.deb; bin/release collect $TAG amd64 arm64")).contains("swarmd_0.1.deb is not of");
    assertThat(failure("echo more | tee -a amd64/*.deb; bin/release collect $TAG amd64 arm64")).contains("do not match");
  }
}
