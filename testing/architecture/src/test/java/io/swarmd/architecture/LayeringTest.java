package io.swarmd.architecture;

import static com.tngtech.archunit.core.domain.JavaCall.Predicates.target;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackages;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.nameMatching;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import io.swarmd.api.EndpointSpec;
import io.swarmd.api.Mount;
import io.swarmd.api.Task;
import io.swarmd.model.reason.RunningMessage;
import io.swarmd.model.route.Route;
import io.swarmd.store.ControlLoop;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Which folder may use which (docs/internals/architecture.md). Dependencies point down, and none runs between the parts. */
@ArchTag("longer")
@AnalyzeClasses(packages = "io.swarmd", importOptions = ImportOption.DoNotIncludeTests.class)
class LayeringTest {

  private static final String[] USERS_OF_RULES = {"io.swarmd.stacks..", "io.swarmd.orchestrator..", "io.swarmd.scheduler..",
      "io.swarmd.controlapi..", "io.swarmd.leader..", "io.swarmd.alerts..", "io.swarmd.store.move..", "io.swarmd.store.data.."};

  /** The packages in the folders between {@code core/} and {@code swarmd/}: the parts. */
  private static final String[] PARTS = {
    "orchestrator", "scheduler", "allocator", "volumes", "dispatcher", "ca", "membership", "raftstore", "agent", "gossip",
    "swarmctl"
  };

  private static String[] packagesOf(Stream<String> parts) {
    return parts.map(part -> "io.swarmd." + part + "..").toArray(String[]::new);
  }

  private static ArchRule knowsNoOtherPart(String part) {
    return noClasses().that().resideInAPackage("io.swarmd." + part + "..")
        .should().dependOnClassesThat().resideInAnyPackage(
            packagesOf(Stream.concat(Stream.of(PARTS), Stream.of("controlapi", "leader", "swarmd", "takeover"))
                .filter(p -> !p.equals(part))))
        .because("scheduler/, dispatcher/, ca/, raft-store/, agent/ and swarmctl/ use neither each other nor swarmd/");
  }

  @ArchTest static final ArchRule orchestrator = knowsNoOtherPart("orchestrator");
  @ArchTest static final ArchRule scheduler = knowsNoOtherPart("scheduler");
  @ArchTest static final ArchRule allocator = knowsNoOtherPart("allocator");
  @ArchTest static final ArchRule dispatcher = knowsNoOtherPart("dispatcher");
  @ArchTest static final ArchRule ca = knowsNoOtherPart("ca");
  @ArchTest static final ArchRule membership = knowsNoOtherPart("membership");
  @ArchTest static final ArchRule raftStore = knowsNoOtherPart("raftstore");
  @ArchTest static final ArchRule agent = knowsNoOtherPart("agent");
  @ArchTest static final ArchRule swarmctl = knowsNoOtherPart("swarmctl");
  @ArchTest static final ArchRule gossip = knowsNoOtherPart("gossip");
  @ArchTest static final ArchRule volumes = knowsNoOtherPart("volumes");

  @ArchTest static final ArchRule featuresDoNotKnowEachOther =
      slices().matching("io.swarmd.(routes|backups|alerts|history|stacks)..").should().notDependOnEachOther();

  @ArchTest static final ArchRule onlyTheDaemonAndTheSimulationKnowFeatures =
      noClasses().that()
          .resideOutsideOfPackages(
              packagesOf(Stream.of("routes", "backups", "alerts", "history", "stacks", "swarmd", "simulation")))
          .should().dependOnClassesThat()
          .resideInAnyPackage(packagesOf(Stream.of("routes", "backups", "alerts", "history", "stacks")));

  @ArchTest static final ArchRule onlyTheAdapterSearchesStatusesForPhrases =
      noClasses().that()
          .haveNameNotMatching(".*\\.reason\\.(LegacyStatuses|ReasonCode)")
          .should().accessTargetWhere(JavaAccess.Predicates.targetOwner(JavaClass.Predicates.simpleName("ReasonCode"))
              .and(JavaAccess.Predicates.target(nameMatching("isIn"))))
          .because("code branches on TaskReason, UpdateReason and RunningMessage, so that messages can change");

  @ArchTest static final ArchRule loopsTrackCallsWithAsyncCalls =
      noClasses().that().areAssignableTo(ControlLoop.class)
          .should().callMethodWhere(target(nameMatching("whenComplete|thenRun|thenAccept|isDone")));

  @ArchTest static final ArchRule gossipNeedsNothingOfTheCluster =
      noClasses().that().resideInAPackage("io.swarmd.gossip..")
          .should().dependOnClassesThat().resideInAnyPackage("io.swarmd.store..", "io.swarmd.identity..", "io.swarmd.network..")
          .because("managers and workers hand it what to announce");

  @ArchTest static final ArchRule takeOverYieldsWhatABackupDoes =
      noClasses().that().resideInAPackage("io.swarmd.takeover..")
          .should().dependOnClassesThat().resideInAnyPackage(packagesOf(
              Stream.concat(Stream.of(PARTS), Stream.of("controlapi", "swarmd")).filter(p -> !p.equals("raftstore"))));

  @ArchTest static final ArchRule controlApiKnowsNoPart =
      noClasses().that().resideInAPackage("io.swarmd.controlapi..")
          .should().dependOnClassesThat().resideInAnyPackage(packagesOf(Stream.concat(Stream.of(PARTS), Stream.of("swarmd"))));

  @ArchTest static final ArchRule dockerApiAndWebKnowTheWireOnly =
      noClasses().that().resideInAnyPackage("io.swarmd.dockerapi..", "io.swarmd.web..")
          .should().dependOnClassesThat().resideInAnyPackage(packagesOf(
              Stream.concat(Stream.of(PARTS), Stream.of("controlapi", "swarmd", "store", "identity"))))
          .because("they reach the cluster by a channel, as any client does");

  @ArchTest static final ArchRule webUiNeedsNoDockerApi =
      noClasses().that().resideInAPackage("io.swarmd.web..").should().dependOnClassesThat(
              resideInAPackage("io.swarmd.dockerapi..")
                  .and(resideOutsideOfPackages("io.swarmd.dockerapi.http", "io.swarmd.dockerapi.cluster")))
          .because("swarmctl contains the web UI, and only the module http-server with it");

  @ArchTest static final ArchRule swarmctlUsesTheWebUiForOneCommand =
      noClasses().that().resideInAPackage("io.swarmd.swarmctl..").and().resideOutsideOfPackage("io.swarmd.swarmctl.web")
          .should().dependOnClassesThat()
          .resideInAnyPackage("io.swarmd.web..", "io.swarmd.dockerapi..", "org.eclipse.jetty..", "com.fasterxml..")
          .because("loading them would slow down other commands");

  @ArchTest static final ArchRule agentAndSwarmctlNeverSeeTheStore =
      noClasses().that().resideInAnyPackage("io.swarmd.agent..", "io.swarmd.swarmctl..")
          .should().dependOnClassesThat().resideInAPackage("io.swarmd.store..");

  @ArchTest static final ArchRule onlyRaftStoreKnowsRatis =
      noClasses().that().resideOutsideOfPackage("io.swarmd.raftstore..")
          .should().dependOnClassesThat().resideInAPackage("org.apache.ratis..");

  @ArchTest static final ArchRule onlyTheDockerExecutorKnowsDockersLibrary =
      noClasses().that().resideOutsideOfPackages("io.swarmd.agent.docker..", "io.swarmd.embed..", "io.swarmd.junit..")
          .should().dependOnClassesThat().resideInAPackage("com.github.dockerjava..")
          .because("all others speak to Engines and clients by HTTP; users of an embedded swarm are given a client");

  @ArchTest static final ArchRule aPluginCallNeverCallsTheEngine =
      noClasses().that().haveNameMatching("io.swarmd.agent.docker.plugin.(NetworkDriver|StandbyDriver|PluginSocket)")
          .should().transitivelyDependOnClassesThat().resideInAPackage("io.swarmd.agent.docker.engine")
          .because("a starting Engine serves no API until its plugin calls have returned");

  @ArchTest static final ArchRule timersOfThePluginAvoidTheCommonPool =
      noClasses().that().resideInAPackage("io.swarmd.agent.docker.plugin")
          .should().callMethod(CompletableFuture.class, "delayedExecutor", long.class, TimeUnit.class)
          .because("its only thread on a small machine may be waiting for the Engine");

  @ArchTest static final ArchRule nothingKnowsWhatIsMadeForOtherPrograms =
      noClasses().that().resideOutsideOfPackages(PromisedApiTest.PROGRAMS)
          .should().dependOnClassesThat().resideInAnyPackage(PromisedApiTest.PROGRAMS);

  @ArchTest static final ArchRule theNetworkKnowsNoPartButTheAgent =
      noClasses().that().resideInAPackage("io.swarmd.network..")
          .should().dependOnClassesThat().resideInAnyPackage(packagesOf(
              Stream.concat(Stream.of(PARTS), Stream.of("controlapi", "swarmd", "store")).filter(p -> !p.equals("agent"))))
          .because("it serves the executors of one node and hears of the cluster by messages only");

  @ArchTest static final ArchRule onlyRaftStoreAndAgentKnowRocksDb =
      noClasses().that().resideOutsideOfPackages("io.swarmd.raftstore..", "io.swarmd.agent..")
          .should().dependOnClassesThat().resideInAPackage("org.rocksdb..");

  @ArchTest static final ArchRule coreKnowsOnlyProtoAndItself =
      noClasses().that().resideInAnyPackage("io.swarmd.store..", "io.swarmd.identity..", "io.swarmd.model..")
          .should().dependOnClassesThat().resideInAnyPackage(
              packagesOf(Stream.concat(Stream.of(PARTS), Stream.of("controlapi", "swarmd"))));

  @ArchTest static final ArchRule storageDriversAreCalledWithoutTheCluster =
      noClasses().that().resideInAPackage("io.swarmd.csi..")
          .should().dependOnClassesThat().resideInAnyPackage(packagesOf(
              Stream.concat(Stream.of(PARTS), Stream.of("controlapi", "swarmd", "store", "identity"))))
          .because("managers and agents both use it");

  @ArchTest static final ArchRule httpAndResticKnowOnlyTheModel =
      noClasses().that().resideInAnyPackage("io.swarmd.http..", "io.swarmd.restic..")
          .should().dependOnClassesThat().resideInAnyPackage(packagesOf(
              Stream.concat(Stream.of(PARTS), Stream.of("controlapi", "swarmd", "store", "identity"))))
          .because("managers, agents and clients use them");

  @ArchTest static final ArchRule composeKnowsNoOther =
      noClasses().that().resideInAPackage("io.swarmd.compose..")
          .should().dependOnClassesThat(resideInAPackage("io.swarmd..")
              .and(resideOutsideOfPackages("io.swarmd.compose..", "io.swarmd.model.time", "io.swarmd.model.resource")))
          .because("it only reads files, with the shared parsers of durations and sizes");

  @ArchTest static final ArchRule imagesKnowNoOther =
      noClasses().that().resideInAPackage("io.swarmd.images..")
          .should().dependOnClassesThat(resideInAPackage("io.swarmd..")
              .and(resideOutsideOfPackages("io.swarmd.images..", "io.swarmd.http..")))
          .because("it handles files and HTTP, and nothing of the cluster");

  @ArchTest static final ArchRule onlyTheDockerExecutorHandlesImages =
      noClasses().that().resideOutsideOfPackages("io.swarmd.images..", "io.swarmd.agent.docker..")
          .should().dependOnClassesThat().resideInAPackage("io.swarmd.images..");

  @ArchTest static final ArchRule onlySwarmctlReadsComposeFiles =
      noClasses().that().resideOutsideOfPackages("io.swarmd.compose..", "io.swarmd.swarmctl..")
          .should().dependOnClassesThat().resideInAPackage("io.swarmd.compose..");

  @ArchTest static final ArchRule storeAndIdentityDoNotKnowEachOther =
      noClasses().that().resideInAPackage("io.swarmd.store..")
          .should().dependOnClassesThat().resideInAPackage("io.swarmd.identity..");

  @ArchTest static final ArchRule identityDoesNotKnowTheStore =
      noClasses().that().resideInAPackage("io.swarmd.identity..")
          .should().dependOnClassesThat().resideInAPackage("io.swarmd.store..");

  @ArchTest static final ArchRule modelIsPure =
      noClasses().that().resideInAPackage("io.swarmd.model..")
          .should().dependOnClassesThat().resideInAnyPackage("io.swarmd.store..", "io.swarmd.identity..", "java.util.concurrent..", "io.grpc..");

  @ArchTest static final ArchRule onlyTheVerdictSaysWhetherATaskIsDown =
      noClasses().that().resideInAnyPackage(USERS_OF_RULES)
          .should().callMethod(RunningMessage.class, "isDown")
          .because("TaskVerdict defines whether a task serves");

  @ArchTest static final ArchRule onlyTheReadinessLoopOpensGates =
      noClasses().that().resideOutsideOfPackage("io.swarmd.api..").and().doNotHaveSimpleName("ReadinessLoop")
          .should().callMethod(Task.Builder.class, "clearGate")
          .because("there is one readiness gate");

  @ArchTest static final ArchRule onlyTheTraitsFindThePortOfARoute =
      noClasses().that().resideInAnyPackage(USERS_OF_RULES)
          .should().callMethod(Route.class, "portIn", EndpointSpec.class)
          .because("ServiceTraits defines the ports of a service");

  @ArchTest static final ArchRule deploysAndMovesDoNotClassifyMounts =
      noClasses().that().resideInAnyPackage("io.swarmd.stacks..", "io.swarmd.store.move..", "io.swarmd.orchestrator.rebalance..")
          .should().callMethod(Mount.class, "getReadonly")
          .because("MountKind defines what is data");

  @ArchTest static final ArchRule nothingAboveTheWireReadsTheRealClock =
      noClasses().that().resideInAnyPackage("io.swarmd.orchestrator..", "io.swarmd.scheduler..", "io.swarmd.allocator..",
              "io.swarmd.dispatcher..", "io.swarmd.ca..", "io.swarmd.model..", "io.swarmd.store..", "io.swarmd.membership..",
              "io.swarmd.gossip..", "io.swarmd.volumes..", "io.swarmd.routes..", "io.swarmd.backups..", "io.swarmd.alerts..",
              "io.swarmd.stacks..",
              "io.swarmd.history..")
          .should().callMethod(System.class, "currentTimeMillis")
          .orShould().callMethod(System.class, "nanoTime")
          .orShould().callMethod(java.time.Instant.class, "now")
          .orShould().dependOnClassesThat().haveFullyQualifiedName("java.util.concurrent.ThreadLocalRandom");

  /** An embedded swarm shares its JVM with the program that uses it. */
  @ArchTest static final ArchRule onlyProgramsEndTheJvm =
      noClasses().that().resideOutsideOfPackages("io.swarmd.swarmctl..", "io.swarmd.bench..", "io.swarmd.testtools..")
          .and().doNotHaveFullyQualifiedName("io.swarmd.swarmd.Main")
          .should().callMethod(System.class, "exit", int.class)
          .orShould().callMethod(Runtime.class, "exit", int.class)
          .orShould().callMethod(Runtime.class, "halt", int.class);

  @ArchTest static final ArchRule packagesAreFreeOfCycles =
      slices().matching("io.swarmd.(*)..").should().beFreeOfCycles();

  @ArchTest static final ArchRule packagesOfTheModelAreFreeOfCycles =
      slices().matching("io.swarmd.model.(**)").should().beFreeOfCycles();

  @ArchTest static final ArchRule packagesOfTheDaemonAreFreeOfCycles =
      slices().matching("io.swarmd.swarmd.(**)").should().beFreeOfCycles();

  @ArchTest static final ArchRule packagesOfTheDaemonDoNotKnowItsMainClass =
      noClasses().that().resideInAPackage("io.swarmd.swarmd.*..")
          .should().dependOnClassesThat().resideInAPackage("io.swarmd.swarmd");
}
