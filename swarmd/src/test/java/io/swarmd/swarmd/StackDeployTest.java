package io.swarmd.swarmd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.ByteString;
import com.sun.management.ThreadMXBean;
import io.swarmd.api.Service;
import io.swarmd.api.TaskSpec;
import io.swarmd.api.UpdateServiceRequest;
import io.swarmd.api.v1.DeployStackRequest;
import io.swarmd.api.v1.DeployStackResponse.Outcome;
import io.swarmd.api.v1.StacksGrpc;
import io.swarmd.api.v1.UploadDataRequest;
import io.swarmd.api.v1.User;
import io.swarmd.dockerapi.http.HttpEndpoint;
import io.swarmd.dockerapi.http.Reply;
import io.swarmd.dockerapi.http.Routes;
import io.swarmd.model.service.Stack;
import io.swarmd.model.stack.DeployRequests;
import io.swarmd.proto.CallingUser;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code swarmctl stack deploy} with a real manager. */
@Tag("longer")
@Timeout(120)
class StackDeployTest extends StackCommandsOnManager {

  private static final List<String> READS =
      List.of("ListServices", "ListNetworks", "ListNodes", "ListLocalVolumes", "GetRights", "Identify");

  @Test
  void reportsAllRejectionsBeforeCreatingAnything() throws IOException {
    write("large", "x".repeat(600 << 10));

    assertThat(deploy("wrong", """
        services:
          a: {image: img, ports: ["7001:80"]}
          b:
            image: img
            ports: ["7001:80"]
          c:
            image: img
            deploy: {placement: {constraints: [node.colour == red]}}
          d: {image: img, secrets: [large]}
        secrets:
          large: {file: ./large}
        """).lines()).satisfiesExactly(
        line -> assertThat(line).startsWith("Error: compose.yaml:11: secrets.large is rejected: secret data must be"),
        line -> assertThat(line).startsWith("compose.yaml:5: services.b.ports is rejected: port '7001' is already in use"),
        line -> assertThat(line).startsWith("compose.yaml:8: services.c.deploy.placement is rejected: "));
    assertThat(swarmctl("network", "ls") + swarmctl("service", "ls")).doesNotContain("wrong");
  }

  @Test
  void aPortMayGoToAnotherServiceOfTheStack() throws IOException {
    deploy("ports", "services: {a: {image: img, ports: ['7010:80']}, old: {image: img, ports: ['7011:80']}}");
    await("its port").until(() -> service("ports_a").getEndpoint().getPortsCount() == 1);

    assertThat(deploy("ports", "services: {a: {image: img}, b: {image: img, ports: ['7010:80', '7011:81']}}", "--prune"))
        .doesNotContain("Error").contains("Removing service ports_old", "Creating service ports_b");
  }

  @Test
  void aStackSharesTheSecretOfAnotherButCannotChangeIt() throws IOException {
    String file = "services: {db: {image: img, secrets: [pw]}}\nsecrets: {pw: {name: db_password, file: ./pw}}";
    write("pw", "one");
    deploy("prod", file);
    assertThat(deploy("staging", file)).doesNotContain("Error");
    write("pw", "two");

    assertThat(deploy("staging", file)).isEqualTo("Error: compose.yaml:2: secrets.pw is rejected: secret db_password belongs to "
        + "stack prod and has other data: choose another name for it in stack staging, or declare it external\n");
    assertThat(swarmctl("stack", "rm", "staging")).doesNotContain("secret");
    assertThat(deploy("prod", file)).doesNotContain("Error");
  }

  @Test
  void anUnchangedDeployStoresNothingOnceTheRollbackTargetIsCurrent() throws IOException {
    String file = """
        services: {web: {image: img, secrets: [pw], configs: [pw], volumes: ['data:/data'], deploy: {replicas: 0}}}
        secrets: {pw: {file: ./pw}}
        configs: {pw: {file: ./pw}}
        volumes: {data: {}}
        """;
    write("pw", "one");
    deploy("same", file);
    await("its address").until(() -> service("same_web").getEndpoint().getVirtualIpsCount() == 1);
    deploy("same", file);
    Service before = service("same_web");
    String files = swarmctl("secret", "inspect", "--format=json", "same_pw");

    assertThat(deploy("same", file, "--wait")).contains("Service same_web is up to date", "converged")
        .doesNotContain("Updating", "waiting", "progress");
    assertThat(service("same_web")).isEqualTo(before);
    assertThat(before.getPreviousSpec()).as("as with Docker, a rollback undoes the last deploy").isEqualTo(before.getSpec());
    assertThat(swarmctl("secret", "inspect", "--format=json", "same_pw")).contains("index").isEqualTo(files);
  }

  @Test
  void anUnchangedDeployReadsOnceAndSubmitsOnce() throws IOException {
    String file = """
        services:
          web: {image: img, configs: [pw], volumes: ['./pw:/pw:ro'], depends_on: [db], ports: ['7020:80'], deploy: {replicas: 0}}
          db: {image: img, secrets: [pw], volumes: ['data:/data', '/cache'], labels: {a: b, c: d}, deploy: {replicas: 0}}
        secrets: {pw: {file: ./pw}}
        configs: {pw: {file: ./pw}}
        volumes: {data: {}}
        """;
    write("pw", "one");
    deploy("once", file, "--wait");

    for (String flag : List.of("--detach", "--prune")) {
      assertThat(deploy("once", file, flag)).contains("Service once_web is up to date");
      assertThat(otherCalls()).as(flag).containsExactly("DeployStack");
      assertThat(calls).doesNotHaveDuplicates();
    }
  }

  private List<String> otherCalls() {
    return calls.stream().filter(call -> !READS.contains(call)).toList();
  }

  private String noise(int seed, int length) {
    byte[] bytes = new byte[length * 3 / 4];
    new Random(seed).nextBytes(bytes);
    return Base64.getEncoder().encodeToString(bytes);
  }

  @Test
  void clientThatDiesAfterAnyRequestLeavesAllOrNothing() throws IOException {
    String file = """
        services: {web: {image: img, secrets: [pw], configs: [a, b], volumes: ['data:/data'], deploy: {replicas: 0}}}
        secrets: {pw: {file: ./pw}}
        configs: {a: {file: ./a}, b: {file: ./b}}
        volumes: {data: {}}
        """;
    write("pw", "one");
    write("a", noise(1, 900 << 10));
    write("b", noise(2, 900 << 10));

    boolean isSubmitted = false;
    for (int allowed = 0; !isSubmitted; allowed++) {
      maxCalls = allowed;
      String stack = "killed" + allowed;
      assertThat(deploy(stack, file)).contains("killed");
      isSubmitted = otherCalls().equals(List.of("DeployStack", "UploadData", "DeployStack"));
      maxCalls = Integer.MAX_VALUE;
      if (isSubmitted) {
        await("the deploy").until(() -> swarmctl("stack", "history", stack).contains("succeeded"));
        assertThat(objects(stack)).map(name -> name.replace(stack, ""))
            .containsExactlyInAnyOrder("_default", "_pw", "_a", "_b", "_data", "_web");
      } else {
        assertThat(objects(stack)).as("after %d calls", allowed).isEmpty();
        assertThat(allowed).isLessThan(READS.size() + 3);
      }
    }
  }

  @Test
  void onlyChangedDataIsUploaded() throws IOException {
    List<String> names = List.of("a", "b", "c", "d", "e", "f");
    String file = "services: {web: {image: img, configs: " + names + ", deploy: {replicas: 0}}}\nconfigs: "
        + names.stream().map(name -> name + ": {file: " + name + "}").collect(Collectors.joining(", ", "{", "}"));
    for (String name : names) {
      write(name, noise(name.hashCode(), 900 << 10));
    }

    assertThat(deploy("uploads", file, "--wait")).doesNotContain("Error").contains("Creating config uploads_f");
    deploy("uploads", file);
    assertThat(otherCalls()).containsExactly("DeployStack");
    write("c", noise(0, 900 << 10));
    assertThat(deploy("uploads", file, "--dry-run")).contains("Would update config uploads_c").containsOnlyOnce("update config");
    deploy("uploads", file, "--wait");
    assertThat(calls).as("the dry run has sent it").doesNotContain("UploadData");
    assertThat(configs("uploads_web").get(2).equals(noise(0, 900 << 10))).isTrue();
  }

  @ParameterizedTest
  @ValueSource(ints = {200_000, 2_000_000})
  void variableThatLinuxRejectsFailsTheDryRun(int length) throws IOException {
    String file = "services:\n  web:\n    image: img\n    environment: {BLOB: " + "a".repeat(length) + "}";

    for (String flag : List.of("--dry-run", "--wait")) {
      assertThat(deploy("blob", file, flag))
          .startsWith("Error: compose.yaml:4: services.web.environment is rejected: environment variable BLOB has ")
          .contains("less than 128 KiB");
    }
    assertThat(objects("blob")).isEmpty();
  }

  @Test
  void unchangedDeployAllocatesInProportionToItsSecrets() throws IOException {
    assertThat(allocatedByUnchangedDeploy(500)).isLessThan(10 * allocatedByUnchangedDeploy(50));
  }

  /** By this client and the manager together. The least of three has the least of other work. */
  private long allocatedByUnchangedDeploy(int count) throws IOException {
    List<String> names = IntStream.range(0, count).mapToObj(number -> "s" + number).toList();
    String files = names.stream().map(name -> name + ": {file: pw}").collect(Collectors.joining(", ", "{", "}"));
    String file = "services: {web: {image: img, secrets: " + names + ", deploy: {replicas: 0}}}\nsecrets: " + files
        + "\nconfigs: " + files;
    write("pw", "one");
    deploy("many" + count, file, "--wait");
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long least = Long.MAX_VALUE;
    for (int round = 0; round < 3; round++) {
      long before = threads.getTotalThreadAllocatedBytes();
      assertThat(deploy("many" + count, file)).contains("is up to date");
      least = Math.min(least, threads.getTotalThreadAllocatedBytes() - before);
    }
    return least;
  }

  @Test
  void theSameFileStillRepairsWhatHasChanged() throws IOException {
    String file = """
        services: {web: {image: img, secrets: [pw], volumes: ['./conf:/conf:ro'], deploy: {replicas: 0}}}
        secrets: {pw: {file: ./pw}, unused: {file: ./pw}}
        """;
    write("pw", "one");
    write("conf", "one");
    deploy("drift", file, "--wait");

    for (String change : List.of("service scale drift_web=1", "service update --env A=1 drift_web")) {
      assertThat(swarmctl(change.split(" ", -1))).doesNotContain("Error");
      assertThat(deploy("drift", file, "--wait")).contains("Updating service drift_web");
    }
    for (String changed : List.of("pw", "conf")) {
      TaskSpec before = service("drift_web").getSpec().getTask();
      write(changed, "two");
      deploy("drift", file, "--wait");
      assertThat(service("drift_web").getSpec().getTask()).isNotEqualTo(before);
    }
    swarmctl("secret", "rm", "drift_unused");
    assertThat(deploy("drift", file)).contains("Creating secret drift_unused");

    String job = "services: {job: {image: img, deploy: {mode: replicated-job, replicas: 0}}}";
    deploy("drift", job);
    assertThat(deploy("drift", job)).contains("Updating service drift_job");
    assertThat(deploy("drift", file, "--prune", "--wait")).contains("Removing service drift_job");

    swarmctl("service", "rm", "drift_web");
    await("no network").until(() -> !swarmctl("network", "rm", "drift_default").contains("Error"));
    assertThat(deploy("drift", file)).contains("Creating network drift_default", "Creating service drift_web");
  }

  @Test
  void aMovedTagIsAChange() throws IOException {
    AtomicReference<String> digest = new AtomicReference<>();
    Routes engine = new Routes().get("/distribution/{name*}/json", _ -> {
      ObjectNode json = JsonNodeFactory.instance.objectNode();
      json.putObject("Descriptor").put("digest", digest.get());
      json.putArray("Platforms").addObject().put("os", "linux").put("architecture", "amd64");
      return Reply.ok(json);
    });
    dockerHost = "unix://" + directory.resolve("engine");
    String file = "services: {web: {image: img, deploy: {replicas: 0}}}";
    var socket = new HttpEndpoint.Listener.Unix(directory.resolve("engine"), Optional.empty());
    try (HttpEndpoint _ = HttpEndpoint.start(List.of(socket), engine, Map.of())) {
      for (String digit : List.of("1", "2")) {
        digest.set("sha256:" + digit.repeat(64));
        deploy("moved", file, "--resolve-image=always", "--wait");
        assertThat(service("moved_web").getSpec().getTask().getContainer().getImage()).endsWith(digest.get());
        deploy("moved", file, "--resolve-image=always");
        assertThat(otherCalls()).containsExactly("DeployStack");
      }
    }
  }

  @Test
  void requestHasTheRightsOfItsCaller() throws IOException {
    write("pw", "one");
    deploy("hidden", "services: {web: {image: img, deploy: {replicas: 0}}}\nsecrets: {pw: {file: pw}}");
    swarmctl("access", "apply",
        write("access.yml", "admins: [root]\nteams: {team: {members: [ann], stacks: [team]}}").toString());
    User ann = User.newBuilder().setName("ann").setWay(User.Way.CERTIFICATE).build();
    var manager = StacksGrpc.newBlockingStub(swarm.channel("m1")).withInterceptors(CallingUser.sending(() -> ann));
    DeployStackRequest.Builder guess = DeployStackRequest.newBuilder()
        .putSecretDigests("hidden_pw", DeployRequests.digest(ByteString.copyFromUtf8("one")));
    guess.addSecretsBuilder().getAnnotationsBuilder().setName("hidden_pw").putLabels(Stack.LABEL, "team");
    try {
      guess.getApplyBuilder().setStack("hidden");
      assertThatThrownBy(() -> manager.deployStack(guess.build())).hasMessageContaining("PERMISSION_DENIED");
      assertThatThrownBy(() -> manager.uploadData(UploadDataRequest.newBuilder().setStack("hidden").build()))
          .hasMessageContaining("PERMISSION_DENIED");
      guess.getApplyBuilder().setStack("team");
      assertThat(manager.deployStack(guess.build()).getOutcome()).as("a right guess shows nothing").isEqualTo(Outcome.NEEDS_DATA);
    } finally {
      swarmctl("access", "off", "--force");
    }
  }

  @Test
  void dryRunReportsChanges() throws IOException {
    String file = """
        services:
          db: {image: img, secrets: [pw]}
          app: {image: img, depends_on: {db: {condition: service_started, restart: true}}}
          web: {image: img, volumes: ['./conf:/conf:ro'], deploy: {replicas: 1}}
          old: {image: img}
        secrets: {pw: {file: ./pw}}
        """;
    write("pw", "one");
    write("conf", "one");
    assertThat(deploy("dry", file, "--dry-run")).startsWith("Would create network dry_default\nWould create secret dry_pw\n")
        .endsWith("""
            Would create service dry_db
            Would create service dry_app
            Would create service dry_old
            Would create service dry_web
            """);
    assertThat(swarmctl("network", "ls")).doesNotContain("dry_");
    deploy("dry", file);
    assertThat(deploy("dry", file, "--dry-run")).isEqualTo("Nothing would change\n");

    write("pw", "two");
    assertThat(deploy("dry", file.replace("replicas: 1", "replicas: 2").replace("old:", "new:"), "--dry-run", "--prune"))
        .isEqualTo("""
        Service dry_db stops before its new version starts: it is a database
        Would remove service dry_old
        Would update secret dry_pw
        Would update service dry_db and replace its tasks: secret dry_pw
        Would restart service dry_app after dry_db
        Would create service dry_new
        Would update service dry_web: replicas 2
        """);
  }

  @Test
  void onlyNewServicesWithoutRestartSettingsMayComplete() throws IOException {
    String file = """
        services:
          seed: {image: img}
          worker: {image: img, restart: always}
          web: {image: img, expose: [80]}
        """;
    deploy("setup", file);
    deploy("setup", file.replace(", restart: always", ""));

    assertThat(List.of("seed", "worker", "web"))
        .filteredOn(name -> swarmctl("service", "inspect", "setup_" + name).contains("swarmd.may-complete"))
        .containsExactly("seed");
  }

  @Test
  void aDeployThatCannotRunStoresNoObject() throws IOException {
    String file = """
        services: {web: {image: img, secrets: [pw], networks: [%s], deploy: {%s}}}
        secrets: {pw: {file: ./pw}}
        networks: {one: {}, two: {}}
        """;
    write("pw", "one");
    deploy("unfit", file.formatted("one", "replicas: 0"), "--wait");
    String secret = swarmctl("secret", "inspect", "--format=json", "unfit_pw");
    write("pw", "two");

    assertThat(deploy("unfit", file.formatted("two", "placement: {constraints: [node.hostname == m9]}")))
        .contains("Error: service unfit_web cannot run: change a node or the constraint: no node meets node.hostname==m9",
            "runs revision 1, as before").doesNotContain("Creating");
    assertThat(objects("unfit")).containsExactlyInAnyOrder("unfit_one", "unfit_pw", "unfit_web");
    assertThat(swarmctl("secret", "inspect", "--format=json", "unfit_pw")).isEqualTo(secret);
  }

  @Test
  void aChangedNetworkIsRefused() throws IOException {
    String file = "services: {web: {image: img, deploy: {replicas: 0}}}\nnetworks: {default: {internal: %s}}";
    deploy("closed", file.formatted(false));

    assertThat(deploy("closed", file.formatted(true))).isEqualTo("Error: compose.yaml:2: networks.default is rejected: it exists "
        + "without internal: true, and a network cannot change: give the network another name\n");
  }

  @Test
  void resetOfAManualScaleIsPrinted() throws IOException {
    deploy("scaled", "services: {web: {image: img}}");
    swarmctl("service", "scale", "scaled_web=0");

    assertThat(deploy("scaled", "services: {web: {image: img}}")).contains("Warning: service scaled_web is scaled from 0 to 1");
  }

  @Test
  void scheduledRunIsNotAUserChange() throws IOException {
    deploy("cron", "services: {job: {image: img, deploy: {mode: replicated-job, labels: {swarmd.schedule: '* * * * * *'}}}}");
    Service seen = service("cron_job");
    await("a run").until(() -> !service("cron_job").getMeta().getVersion().equals(seen.getMeta().getVersion()));
    UpdateServiceRequest.Builder update = UpdateServiceRequest.newBuilder().setServiceId(seen.getId())
        .setServiceVersion(seen.getMeta().getVersion()).setSpec(seen.getSpec());
    update.getSpecBuilder().getTaskBuilder().getContainerBuilder().addEnv("A=1");

    Service changed = swarm.control("m1").updateService(update.build()).getService();
    assertThatThrownBy(() -> swarm.control("m1").updateService(update.build())).hasMessageContaining("out of sequence");
    assertThat(swarmctl("service", "rollback", "cron_job")).doesNotContain("Error");
    assertThatThrownBy(() -> swarm.control("m1").updateService(update.setServiceVersion(changed.getMeta().getVersion()).build()))
        .as("a rollback is a change").hasMessageContaining("out of sequence");
    swarmctl("stack", "rm", "cron");
  }

  @Test
  void aTeamNeedsNoAllowanceForTheFilesBesideItsComposeFile() throws IOException {
    write("nginx.conf", "events {}");
    Files.createDirectory(directory.resolve("data"));
    Path file = write("compose.yaml", "services: {web: {image: img, volumes: ['./nginx.conf:/n.conf:ro,z', './data:/data']}}");
    swarmctl("access", "apply",
        write("access.yml", "admins: [root]\nteams: {team: {members: [ann], stacks: [team]}}").toString());
    try {
      assertThat(swarmctl("access", "test", "--as", "ann", "-c", file.toString(), "team").lines()).hasSize(4)
          .allMatch(line -> line.startsWith("ok "));
    } finally {
      swarmctl("access", "off", "--force");
    }
  }

  @Test
  void managersReportUnschedulableTasks() throws IOException {
    assertThat(deploy("nowhere", "services: {web: {image: img, deploy: {placement: {constraints: [node.hostname == m9]}}}}"))
        .containsPattern("Warning: .*no node meets node.hostname==m9");
  }

  private static String sixServices(IntFunction<String> value) {
    return IntStream.range(0, 6).mapToObj(number -> "s" + number + ": {image: img, deploy: {replicas: 0}, environment: {A: "
        + value.apply(number) + "}}").collect(Collectors.joining(", ", "services: {", "}"));
  }

  @Test
  void stackWithLargeSpecsHasRevisionsLikeAnyOther() throws IOException {
    for (String letter : List.of("a", "b")) {
      assertThat(deploy("large", sixServices(_ -> letter.repeat(100_000)), "--wait")).doesNotContain("Warning", "Error");
    }

    assertThat(swarmctl("stack", "rollback", "--wait", "large")).doesNotContain("Error");
    assertThat(service("large_s5").getSpec().getTask().getContainer().getEnv(0)).startsWith("A=aaa");
  }

  @Test
  void stackThatExceedsARevisionIsRejectedWhole() throws IOException {
    for (String flag : List.of("--dry-run", "--wait")) {
      assertThat(deploy("huge", sixServices(number -> "x" + noise(number, 125_000)), flag))
          .startsWith("Error: services: even compressed, the specs of stack huge have").contains("512 KiB");
    }
    assertThat(objects("huge")).isEmpty();
  }
}
