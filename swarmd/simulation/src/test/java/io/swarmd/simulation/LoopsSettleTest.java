package io.swarmd.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.swarmd.api.Config;
import io.swarmd.api.CreateConfigRequest;
import io.swarmd.api.CreateConfigResponse;
import io.swarmd.api.CreateNetworkRequest;
import io.swarmd.api.CreateNetworkResponse;
import io.swarmd.api.CreateVolumeRequest;
import io.swarmd.api.CreateVolumeResponse;
import io.swarmd.api.ListServicesRequest;
import io.swarmd.api.ListServicesResponse;
import io.swarmd.api.NetworkSpec;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.UpdateServiceRequest;
import io.swarmd.api.UpdateServiceResponse;
import io.swarmd.api.VolumeSpec;
import io.swarmd.testtools.Seeds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Whatever specs the control API accepts, all loops of the leader and the agents stop writing. */
class LoopsSettleTest {

  private static final int SEEDS = 6;
  private static final int SERVICES = 10;
  private static final int UPDATES = 2;
  /** How many scrambled copies of a spec are submitted until one is accepted. */
  private static final int MAX_TRIES = 20;
  private static final int MAX_MINUTES = 30;
  /** Longer than every delay of these specs, and than that of a throttled write. */
  private static final Duration QUIET = Duration.ofMinutes(1);

  @Test
  @Tag(Seeds.TAG)
  @Tag("longer")
  void writesStopWithRepeatedAndReorderedListEntries() {
    for (long seed : Seeds.first(SEEDS)) {
      new Run(seed).check();
    }
  }

  private static final class Run {

    private final long seed;
    private final SimulatedSwarm swarm;
    private final ListSpecs specs;
    private final List<String> networkIds = new ArrayList<>();
    private int configs;

    Run(long seed) {
      this.seed = seed;
      swarm = SimulatedSwarm.withSeed(seed).workers(2).start();
      specs = new ListSpecs(new Random(seed));
    }

    void check() {
      for (int number = 0; number < 3; number++) {
        submitScrambled(specs.network(number), this::createNetwork);
        submitScrambled(specs.volume(number), this::createVolume);
      }
      Config config = createConfig();
      for (int number = 0; number < SERVICES; number++) {
        submitScrambled(specs.service(number, networkIds, config), swarm::createService);
      }
      assertThat(services()).as("accepted services of seed %d", seed).hasSizeGreaterThan(SERVICES / 3);
      assertWritesStop("the creates");
      for (int round = 1; round <= UPDATES; round++) {
        services().forEach(service -> submitScrambled(service.getSpec(), spec -> update(service, spec)));
        assertWritesStop("update " + round);
      }
      swarm.kill("manager-1");
      swarm.start("manager-1");
      assertWritesStop("a restart of the leader");
    }

    private <T extends Message> void submitScrambled(T spec, Consumer<T> submit) {
      for (int tries = 0; tries < MAX_TRIES; tries++) {
        try {
          submit.accept(specs.scramble(spec));
          return;
        } catch (StatusRuntimeException rejected) {
          assertThat(rejected.getStatus().getCode()).as("seed %d: %s", seed, rejected)
              .isIn(Status.Code.INVALID_ARGUMENT, Status.Code.FAILED_PRECONDITION, Status.Code.ALREADY_EXISTS);
        }
      }
    }

    private void assertWritesStop(String event) {
      long writes = writesDuring(QUIET);
      for (int minute = 1; writes > 0 && minute < MAX_MINUTES; minute++) {
        writes = writesDuring(QUIET);
      }
      assertThat(writes).as("writes per minute long after %s (-Dsimulation.seed=%d)", event, seed).isZero();
    }

    /** A new object has the version of the store. */
    private long writesDuring(Duration span) {
      long before = createConfig().getMeta().getVersion().getIndex();
      swarm.pass(span);
      return createConfig().getMeta().getVersion().getIndex() - before - 1;
    }

    private Config createConfig() {
      CreateConfigRequest.Builder request = CreateConfigRequest.newBuilder();
      request.getSpecBuilder().setData(ByteString.copyFromUtf8("data")).getAnnotationsBuilder().setName("config-" + configs++);
      return swarm.<CreateConfigResponse>ask((control, answer) -> control.createConfig(request.build(), answer)).getConfig();
    }

    private void createNetwork(NetworkSpec spec) {
      CreateNetworkRequest request = CreateNetworkRequest.newBuilder().setSpec(spec).build();
      CreateNetworkResponse created = swarm.ask((control, answer) -> control.createNetwork(request, answer));
      networkIds.add(created.getNetwork().getId());
    }

    private void createVolume(VolumeSpec spec) {
      CreateVolumeRequest request = CreateVolumeRequest.newBuilder().setSpec(spec).build();
      swarm.<CreateVolumeResponse>ask((control, answer) -> control.createVolume(request, answer));
    }

    private List<Service> services() {
      ListServicesRequest all = ListServicesRequest.getDefaultInstance();
      return swarm.<ListServicesResponse>ask((control, answer) -> control.listServices(all, answer)).getServicesList();
    }

    private void update(Service service, ServiceSpec spec) {
      Service current = services().stream().filter(each -> each.getId().equals(service.getId())).findFirst().orElseThrow();
      UpdateServiceRequest request = UpdateServiceRequest.newBuilder().setServiceId(service.getId())
          .setServiceVersion(current.getMeta().getVersion()).setSpec(spec).build();
      swarm.<UpdateServiceResponse>ask((control, answer) -> control.updateService(request, answer));
    }
  }
}
