package io.swarmd.interop.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.interop.Swarm;
import io.swarmd.testtools.engine.Output;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Requests every feature of the previous release, so that each release writes what the other one has to apply. */
final class Features {

  private static final String TASK = " --image host --args sleep,10000 --stop-grace-period 1s";

  /** Commands of swarmctl, in which ROUND stands for a number, and WORKDIR for a directory. */
  private static final List<String> COMMANDS = List.of(
      "network create --name plainROUND --driver overlay",
      "config create settingROUND --file WORKDIR/old",
      "secret create wordROUND --file WORKDIR/old",
      "service create --name usedROUND --config settingROUND --secret wordROUND --label swarmd.shared-volumes=true" + TASK,
      "service update usedROUND --env A=B",
      "service create --name failsROUND --image host --args false --restart-max-attempts 2 --restart-delay 100ms",
      "service create --name undoneROUND --update-order start-first --update-on-failure rollback" + TASK,
      "service create --name cronjobROUND --replicas 0 --label swarm.cronjob.enable=true --label swarm.cronjob.schedule=@daily"
          + TASK,
      "service create --name helpedROUND --label swarm.autoscaler=true --label swarm.autoscaler.maximum=2"
          + " --label ofelia.enabled=true --label ofelia.job-exec.a.schedule=@daily --label ofelia.job-exec.a.command=true"
          + TASK,
      "service update undoneROUND --args /no/such/program",
      "service create --name nightlyROUND --mode replicated-job --schedule @daily --image host --args true",
      "service run nightlyROUND",
      "service create --name scaledROUND --scale-cpu 70 --scale-max 2" + TASK,
      "service create --name stickyROUND --label swarmd.sticky=move --label swarmd.depends-on=usedROUND" + TASK,
      "service create --name stoppedROUND --label swarmd.stopped=true --label swarmd.avoid=spot" + TASK,
      "service create --name canaryROUND --replicas 2 --canary 1" + TASK,
      "service update canaryROUND --env A=B",
      "service create --name greenROUND --blue-green" + TASK,
      "service update greenROUND --env A=B",
      "service create --name mightyROUND --label swarmd.privileged=true" + TASK,
      "service create --name adminROUND --publish 900ROUND:80 --label swarmd.host-ip=127.0.0.1" + TASK,
      "config update settingROUND --file WORKDIR/new",
      "secret update wordROUND --file WORKDIR/new",
      "secret create loginROUND --label swarmd.registry=rROUND.example --file WORKDIR/login",
      "network create --name safeROUND --driver overlay --opts encrypted=true",
      "volume create dataROUND --driver folders",
      "access apply WORKDIR/access.yml",
      "access off --force",
      "volume home --force localROUND m1", "cluster backup-keys",
      "cluster update default --acme-email rROUND@example.com",
      "webhook set --url-file WORKDIR/url", "webhook rm",
      "service create --name routedROUND --replicas 0 --network plainROUND --label swarmd.route=rROUND.test" + TASK,
      "service create --name zonedROUND --replicas 0 --label swarm.cronjob.enable=true --label swarm.cronjob.schedule=@daily"
          + " --label swarmd.schedule.zone=Asia/Tokyo" + TASK,
      "service create --name limitedROUND --mode replicated-job --label swarmd.timeout=1s" + TASK,
      "service create --name variableROUND --replicas 0 --label swarmd.secret-env=WORD=wordROUND" + TASK,
      "service create --name onceROUND --mode replicated-job --label swarmd.one-off=usedROUND" + TASK,
      "service run usedROUND -- true",
      "secret create drivenROUND --driver vault",
      "service create --name folderROUND --replicas 0 --label swarmd.unpack=/conf" + TASK,
      "service create --name singleROUND --replicas 0 --label swarmd.on-node-loss=at-most-one" + TASK,
      "service create --name strictROUND --replicas 0 --label swarmd.route=sROUND.test\thsts\tredirect=a.test" + TASK,
      "cluster update default --route-health-path /upROUND",
      "service create --name sidecarROUND --replicas 0 --label swarmd.group=a --label swarmd.network-of=vpn" + TASK);

  private final Path directory;
  /** What "cluster backup-keys" printed in each round. */
  private final Map<Integer, String> backupKeys = new TreeMap<>();
  private int round;

  Features(Path directory) throws IOException {
    this.directory = directory;
    Files.writeString(directory.resolve("url"), "http://127.0.0.1:1/");
    // No task uses the secret, so the driver is never called.
    Files.writeString(directory.resolve("vault.sock"), "");
    Files.writeString(directory.resolve("stack.yml"), "services: {idle: {image: host, deploy: {replicas: 0}}}\n");
    Files.writeString(directory.resolve("old"), "old");
    Files.writeString(directory.resolve("new"), "new");
    Files.writeString(directory.resolve("login"), "{\"username\":\"ci\",\"password\":\"hush\"}");
    Files.writeString(directory.resolve("access.yml"), "admins: [admin]\n");
  }

  /** Requests all features, under new names. */
  void requestAll(Swarm swarm) {
    round++;
    COMMANDS.forEach(command -> run(swarm, command).orFail());
    backupKeys.put(round, run(swarm, "cluster backup-keys").orFail());
  }

  /** This release has changed stack deploys. */
  Output deployStack(Swarm swarm) {
    return run(swarm, "stack deploy --resolve-image never -c WORKDIR/stack.yml shop");
  }

  /** The routes, volume homes and restore key still exist, whichever release stored them. */
  void assertAllRoundsAreKept(Swarm swarm) {
    String routes = run(swarm, "route ls").orFail();
    String volumes = run(swarm, "volume ls").orFail();
    String keys = run(swarm, "cluster backup-keys").orFail();
    assertThat(backupKeys).isNotEmpty().allSatisfy((number, earlierKeys) -> {
      assertThat(routes).containsPattern("r" + number + "\\.test +routed" + number);
      assertThat(volumes).containsPattern("local" + number + " .*m1");
      assertThat(keys).contains("SWMKEY").isEqualTo(earlierKeys);
    });
  }

  private Output run(Swarm swarm, String command) {
    return swarm.swarmctl().run(command.replace("ROUND", "" + round).replace("WORKDIR", directory.toString()).split(" ", -1));
  }

  /** The name that an object had in the last round. */
  String last(String name) {
    return name + round;
  }
}
