package io.swarmd.swarmctl;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.TextFormat;
import io.swarmd.api.CreateServiceRequest;
import io.swarmd.api.CreateVolumeRequest;
import io.swarmd.api.Mount;
import io.swarmd.api.Node;
import io.swarmd.api.RemoveVolumeRequest;
import io.swarmd.api.UpdateVolumeRequest;
import io.swarmd.api.Volume;
import io.swarmd.api.VolumeSpec;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Cluster volumes (docs/reference/control/swarmctl.md, 18.8). */
class VolumeCommandsTest {

  private static final String DATA = """
      id: 'data-id' spec {
        annotations { name: 'data' labels { key: 'team' value: 'x' } }
        driver { name: 'folders' options { key: 'fast' value: 'yes' } } group: 'g'
        access_mode { sharing: ONE_WRITER mount {} } secrets { key: 'password' secret: 's1' }
        capacity_range { required_bytes: 1073741824 } availability: PAUSE
        AccessibilityRequirements {
          requisite { segments { key: 'zone' value: 'a' } } requisite { segments { key: 'zone' value: 'b' } }
        }
      }
      volume_info { capacity_bytes: 2147483648 volume_id: 'vol-7' }
      publish_status { node_id: 'n1' state: PENDING_UNPUBLISH message: 'the disk is busy' }
      """;

  private final CommandLineFixture line = new CommandLineFixture();

  @AfterEach
  void close() {
    line.close();
  }

  private void volumes() throws TextFormat.ParseException {
    line.control.nodes.add(TextFormat.parse("id: 'n1' description { hostname: 'alpha' }", Node.class));
    line.control.volumes.add(TextFormat.parse(DATA, Volume.class));
    line.control.volumes.add(TextFormat.parse("id: 'new-id' spec { annotations { name: 'new' } driver { name: 'disks' } } "
        + "message: 'no node has the driver disks'", Volume.class));
  }

  @Test
  void dockersFlagsCreateAVolume() throws Exception {
    assertThat(line.shows("volume", "create", "-d", "folders", "-o", "fast=yes", "--type", "block", "--scope", "multi",
        "--sharing", "onewriter", "--availability", "pause", "--group", "g", "--required-bytes", "1G", "--limit-bytes", "1.5G",
        "--topology-required", "zone=a,rack=1", "--topology-required", "zone=b", "--topology-preferred", "zone=b",
        "--secret", "user=u,password=p", "--label", "team=x", "data")).isEqualTo("created-id\n");
    assertThat(((CreateVolumeRequest) line.control.changes.getLast()).getSpec()).isEqualTo(TextFormat.parse("""
        annotations { name: 'data' labels { key: 'team' value: 'x' } }
        driver { name: 'folders' options { key: 'fast' value: 'yes' } } group: 'g' availability: PAUSE
        access_mode { scope: MULTI_NODE sharing: ONE_WRITER block {} }
        capacity_range { required_bytes: 1073741824 limit_bytes: 1610612736 }
        secrets { key: 'user' secret: 'u' } secrets { key: 'password' secret: 'p' }
        AccessibilityRequirements {
          requisite { segments { key: 'zone' value: 'a' } segments { key: 'rack' value: '1' } }
          requisite { segments { key: 'zone' value: 'b' } } preferred { segments { key: 'zone' value: 'b' } }
        }""", VolumeSpec.class));
  }

  @Test
  void aDirectoryForOneTaskIsTheDefault() throws Exception {
    line.shows("volume", "create", "data", "--driver", "folders");
    assertThat(((CreateVolumeRequest) line.control.changes.getLast()).getSpec()).isEqualTo(TextFormat.parse(
        "annotations { name: 'data' } driver { name: 'folders' } access_mode { mount {} } capacity_range {}", VolumeSpec.class));
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', value = {
      "data | --driver is required: the CSI plugin that creates the volume",
      "data -d folders --type disk | invalid argument \"disk\" for \"--type\" flag: must be mount or block",
      "data -d folders --sharing some "
          + "| invalid argument \"some\" for \"--sharing\" flag: must be none, readonly, onewriter or all",
      "data -d folders --limit-bytes much | invalid argument \"much\" for \"--limit-bytes\" flag: must be a size such as 1G or "
          + "500M",
      "data -d folders --secret password | invalid argument \"password\" for \"--secret\" flag: must be key=value",
      "-d folders | create command takes a unique volume name as an argument"})
  void reportsInvalidArguments(String typed, String fault) {
    line.fails(fault, ("volume create " + typed).split(" "));
    assertThat(line.control.changes).isEmpty();
  }

  @Test
  void listShowsPendingReasons() throws Exception {
    volumes();
    assertThat(line.shows("volume", "ls")).isEqualTo("""
        ID       Name  Group  Driver   Availability  Status
        --       ----  -----  ------   ------------  ------
        data-id  data  g      folders  PAUSE         in use (1 node): node alpha: the disk is busy
        new-id   new          disks    ACTIVE        pending creation: no node has the driver disks
        """);
    assertThat(line.shows("volume", "ls", "--format", "{{.Name}} {{.Size}} {{.Access}}")).startsWith(
        "data 2 GiB mount, single, onewriter\n");
  }

  @Test
  void detailsShowRequestedAndActualState() throws Exception {
    volumes();
    assertThat(line.shows("volume", "inspect", "data").replaceAll(" +(:|\n)", " $1").replace(" \n", "\n")).isEqualTo("""
        ID : data-id
        Name : data
        Status : in use (1 node)
        Message : node alpha: the disk is busy
        Labels : team=x
        Availability : PAUSE
        Group : g
        Access : mount, single, onewriter
        Least Size : 1 GiB
        Wanted In : zone=a or zone=b
        Driver:
          Name : folders
          Options : fast=yes
          Secrets : password
        Storage:
          ID : vol-7
          Size : 2 GiB
        Nodes:
          alpha : pending-controller-unpublish
        """);
  }

  @Test
  void onlyAvailabilityAndLabelsAreUpdated() throws Exception {
    volumes();
    assertThat(line.shows("volume", "update", "data", "--availability", "drain", "--label-rm", "team")).isEqualTo("data-id\n");
    VolumeSpec.Builder spec = TextFormat.parse(DATA, Volume.class).getSpec().toBuilder()
        .setAvailability(VolumeSpec.VolumeAvailability.DRAIN);
    spec.getAnnotationsBuilder().clearLabels();
    assertThat(((UpdateVolumeRequest) line.control.changes.getLast()).getSpec()).isEqualTo(spec.build());
    line.fails("no changes for volume data", "volume", "update", "data", "--availability", "pause");
  }

  @Test
  @Tag("cluster-volumes-27")
  void forcedRemovalReportsRemainingStorage() throws Exception {
    volumes();
    assertThat(line.shows("volume", "rm", "data")).isEqualTo("data-id\n");
    assertThat(line.err).isEmpty();
    assertThat(line.shows("volume", "rm", "--force", "data", "new")).isEqualTo("data-id\nnew-id\n");
    assertThat(line.err).isEqualTo("The storage of volume data is kept: delete vol-7 with the tools of the driver folders\n");
    assertThat(line.control.changes).first().isEqualTo(RemoveVolumeRequest.newBuilder().setVolumeId("data-id").build());
  }

  @Test
  void servicesMountClusterVolumes() {
    line.shows("service", "create", "--name", "web", "--image", "nginx", "--mount",
        "type=cluster,source=group:g,target=/data,readonly");
    assertThat(((CreateServiceRequest) line.control.changes.getLast()).getSpec().getTask().getContainer().getMountsList())
        .containsExactly(Mount.newBuilder().setType(Mount.Type.CLUSTER).setSource("group:g").setTarget("/data").setReadonly(true)
            .build());
  }
}
