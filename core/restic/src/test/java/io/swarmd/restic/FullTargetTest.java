package io.swarmd.restic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.swarmd.api.v1.BackupTarget;
import io.swarmd.api.v1.FolderAnswer;
import io.swarmd.api.v1.FolderCall;
import io.swarmd.testtools.Needs;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** restic is stopped at the first rejection that names a lack of space. */
class FullTargetTest {

  private final Map<String, ByteString> files = new ConcurrentHashMap<>();
  private volatile boolean isFull;

  @ParameterizedTest
  @CsvSource({
    "write /srv/data/8d: no space left on device, true",
    "client.PutObject: Error response code QuotaExceeded., true",
    "client.PutObject: Storage backend has reached its minimum free drive threshold., true",
    "client.PutObject: We encountered an internal error, false",
    "client.PutObject: Please reduce your request rate., false"})
  void otherErrorsAreRetried(String error, boolean lacksSpace) {
    String line = "Save(<data/6c9710b28d>) returned error, retrying after 552.330144ms: " + error;

    assertThat(ResticProcess.RetryTracker.lackOfSpace(line).isPresent()).isEqualTo(lacksSpace);
  }

  @Test
  void theNameOfAnUnreadableFileIsNoErrorOfTheTarget() {
    assertThat(ResticProcess.RetryTracker.lackOfSpace("error: open /data/QuotaExceeded.java: permission denied")).isEmpty();
  }

  @Test
  @Needs("restic")
  void theFirstRejectionStopsRestic() throws IOException {
    Restic restic = new Restic(BackupTarget.newBuilder().setName("offsite").setRepository("node:m2:/srv").setNodeId("n2")
        .setPassword("the-password").build(), (_, call) -> answer(call).build());
    restic.run("init");
    isFull = true;

    assertThatThrownBy(restic::awaitUnlocked).hasMessage("target offsite: /srv: No space left on device")
        .cause().hasMessageStartingWith("target offsite is full: ");
  }

  /** A directory of a node, for files that fit into one call. */
  private FolderAnswer.Builder answer(FolderCall call) {
    FolderAnswer.Builder answer = FolderAnswer.newBuilder();
    switch (call.getAction()) {
      case WRITE -> {
        if (isFull) {
          return answer.setError("/srv: No space left on device");
        }
        files.put(call.getPath(), call.getData());
      }
      case LIST -> files.forEach((path, data) -> {
        if (path.startsWith(call.getPath() + "/") && call.getAfter().isEmpty()) {
          answer.addFilesBuilder().setName(path.substring(call.getPath().length() + 1)).setSize(data.size());
        }
      });
      case CREATE, DELETE -> { }
      default -> {
        ByteString data = files.getOrDefault(call.getPath(), ByteString.EMPTY);
        answer.setAbsent(data.isEmpty()).setSize(data.size()).setData(data);
      }
    }
    return answer;
  }
}
