package io.swarmd.swarmctl;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.stub.StreamObserver;
import io.swarmd.api.v1.AddBackupTargetRequest;
import io.swarmd.api.v1.AddBackupTargetResponse;
import io.swarmd.api.v1.BackupTarget;
import io.swarmd.api.v1.BackupTargetsGrpc;
import io.swarmd.api.v1.ListBackupTargetsRequest;
import io.swarmd.api.v1.ListBackupTargetsResponse;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class BackupTargetsTest {

  private static final String ONE = """
      export RESTORE_KEY='SWMKEY-1-a'
      export UNLOCK_KEY='SWMKEY-1-b'
      # target attic, on node m2
      export RESTIC_REPOSITORY='/srv/backups'
      export RESTIC_PASSWORD='it'\\''s'
      """;
  private static final String TWO = ONE + "# target cellar\nexport RESTIC_PASSWORD='other'\n";

  private final List<BackupTarget> added = new ArrayList<>();
  private final CommandLineFixture line = new CommandLineFixture(new BackupTargetsGrpc.BackupTargetsImplBase() {
    @Override
    public void addBackupTarget(AddBackupTargetRequest request, StreamObserver<AddBackupTargetResponse> observer) {
      added.add(request.getTarget());
      observer.onNext(AddBackupTargetResponse.getDefaultInstance());
      observer.onCompleted();
    }

    @Override
    public void listBackupTargets(ListBackupTargetsRequest request, StreamObserver<ListBackupTargetsResponse> observer) {
      ListBackupTargetsResponse.Builder all = ListBackupTargetsResponse.newBuilder();
      added.forEach(target -> all.addTargetsBuilder().setName(target.getName())
          .setTeam(target.getName().startsWith("shop_") ? "shop" : ""));
      observer.onNext(all.build());
      observer.onCompleted();
    }
  });

  @AfterEach
  void close() {
    line.close();
  }

  private String add(String name, String keys) {
    line.typed = keys;
    line.shows("backup", "target", "add", name, "node:m2:/srv/backups", "--keys", "-");
    return added.getLast().getPassword();
  }

  @Test
  void keysOfTheSwarmAreRead() {
    assertThat(add("renamed", ONE)).isEqualTo("it's");
    assertThat(add("attic", TWO)).isEqualTo("it's");
    assertThat(add("cellar", TWO)).isEqualTo("other");
    line.fails(
        "--keys: the file has the keys of the targets attic, cellar: use one of these names, or a file with only one target",
        "backup", "target", "add", "third", "node:m2:/srv/backups", "--keys", "-");
  }

  @Test
  void valuesAreReadAsAShellWould() {
    assertThat(add("a", "RESTIC_PASSWORD=\"abc\" # keep safe\r\nAWS_REGION=eu-west-1 # Ireland")).isEqualTo("abc");
    assertThat(added.getLast().getRegion()).isEqualTo("eu-west-1");
    assertThat(add("a", "RESTIC_PASSWORD=a#b/+=")).isEqualTo("a#b/+=");
    assertThat(add("a", "RESTIC_PASSWORD='$a # \\' # 'b'")).isEqualTo("$a # \\");
    assertThat(add("a", "RESTIC_PASSWORD=\"\\$a\\\"\"")).isEqualTo("$a\"");
    for (String value : List.of("pa$s", "\"pa$s\"", "two words", "'open", "a;b")) {
      assertThat(add("a", "RESTIC_PASSWORD=" + value)).isEqualTo(value.replace("\"", ""));
      assertThat(line.err).contains("--keys: line 1 is taken literally").doesNotContain(value);
    }
  }

  @Test
  void secondTargetOfOneOwnerBringsAWarning() {
    add("attic", ONE);
    add("shop_attic", ONE);
    assertThat(line.err).doesNotContain("Warning");
    add("cellar", ONE);
    assertThat(line.err)
        .endsWith("Warning: there are several targets now: a volume with backup labels is backed up only if its label "
            + "swarmd.backup.to names one\n");
  }
}
