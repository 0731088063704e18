package io.swarmd.architecture.release;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.model.release.Release;
import io.swarmd.testtools.Checkout;
import io.swarmd.testtools.Needs;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code bin/version} in a scratch repository, and compares versions with dpkg. */
@Needs({"git", "dpkg"})
class VersionTest {

  @TempDir
  private Path directory;

  private String run(String script) throws IOException, InterruptedException {
    Process shell = new ProcessBuilder("bash", "-ec", script, "test", Checkout.ROOT.toString())
        .directory(directory.toFile()).redirectErrorStream(true).start();
    String output = new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
    assertThat(shell.waitFor()).as(output).isZero();
    return output;
  }

  private String commitAt(String time) throws IOException, InterruptedException {
    return run("GIT_COMMITTER_DATE=" + time + " git -c user.name=test -c user.email=test@example.com commit -q"
        + " --allow-empty -m x; TZ=Asia/Tokyo bin/version");
  }

  @Test
  void aLaterCommitHasAHigherVersionAlsoInAnArchive() throws IOException, InterruptedException {
    String withoutCommit = run("mkdir bin; cp $1/bin/version bin; cp $1/.gitattributes .; bin/version");
    assertThat(withoutCommit).as("the release in bin/version").isEqualTo(Release.CURRENT + ".0-SNAPSHOT");
    run("git init -q; git add .");
    String earlier = commitAt("2027-01-05T23:59:59Z");
    String later = commitAt("2027-01-05T19:00:07-05:00");

    assertThat(later).isEqualTo(Release.CURRENT + ".20270106.000007");
    // The first two are the package versions of releases 0.3 and 0.4.
    List<String> rising = List.of("0.1.0~SNAPSHOT", "0.1.20261229.021439", withoutCommit.replace('-', '~'), earlier, later);
    for (int next = 1; next < rising.size(); next++) {
      run("set -x; dpkg --compare-versions " + rising.get(next - 1) + " lt " + rising.get(next));
    }
    assertThat(run("mkdir archive; git archive HEAD | tar -xm -C archive; archive/bin/version")).isEqualTo(later);
  }
}
