package io.swarmd.swarmd;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.swarmd.agent.docker.DockerSocket;
import io.swarmd.agent.exec.MachineDescription;
import io.swarmd.agent.system.OsRelease;
import io.swarmd.dockerapi.EngineApi;
import io.swarmd.dockerapi.local.LocalEngine;
import io.swarmd.dockerapi.system.Program;
import io.swarmd.identity.IdentityException;
import io.swarmd.identity.boringssl.BoringSsl;
import io.swarmd.identity.certificate.CertificateAuthority;
import io.swarmd.identity.tls.ServerNames;
import io.swarmd.identity.tls.TlsContexts;
import io.swarmd.model.release.ProgramVersion;
import io.swarmd.model.text.VisibleText;
import io.swarmd.swarmd.check.CheckCommand;
import io.swarmd.swarmd.dump.Dump;
import io.swarmd.swarmd.failure.FailureMessage;
import io.swarmd.swarmd.flags.ConfigurationFile;
import io.swarmd.swarmd.flags.InvalidOption;
import io.swarmd.swarmd.flags.LogLevel;
import io.swarmd.swarmd.flags.Options;
import io.swarmd.swarmd.flags.SecretFlags;
import io.swarmd.swarmd.leave.CleanCommand;
import io.swarmd.swarmd.leave.LeaveCommand;
import io.swarmd.swarmd.machine.IdleMemory;
import io.swarmd.swarmd.machine.LazyMBeans;
import io.swarmd.swarmd.machine.OldGenerationGc;
import io.swarmd.swarmd.machine.StartUpMemory;
import io.swarmd.swarmd.node.Node;
import io.swarmd.swarmd.node.NodeUpgrade;
import io.swarmd.swarmd.release.LargerStepException;
import io.swarmd.swarmd.remote.DialStdioCommand;
import io.swarmd.swarmd.swarmmode.OneTimeFlags;
import io.swarmd.swarmd.swarmmode.SwarmMode;
import io.swarmd.swarmd.takeover.TakeOver;
import java.io.BufferedOutputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import org.slf4j.LoggerFactory;
import org.slf4j.bridge.SLF4JBridgeHandler;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;

/** Starts the daemon and waits until it ends. Any failure ends it with one line on stderr. */
public final class Main {

  static {
    LogSettings.use();
  }

  private static final org.slf4j.Logger log = LoggerFactory.getLogger(Main.class);
  private static final String PROGRAM = "swarmd github.com/moby/swarmkit/v2 ";

  private Main() {}

  public static void main(String[] arguments) {
    // gRPC logs through the JDK's own logger: without the bridge each broken connection would print a stack trace.
    SLF4JBridgeHandler.removeHandlersForRootLogger();
    SLF4JBridgeHandler.install();
    ServerNames.ignore();
    System.exit(run(Arrays.stream(arguments).map(Main::withoutLineEnd).toArray(String[]::new)));
  }

  /** A script saved on Windows adds a carriage return to the last argument of each line. */
  private static String withoutLineEnd(String argument) {
    return argument.replaceAll("[\\r\\n]+$", "");
  }

  private static int run(String[] arguments) {
    String first = arguments.length > 0 ? arguments[0] : "";
    switch (first) {
      case "dump" -> {
        Dump dump = new Dump();
        return subcommand(first, dump, arguments, () -> dump(dump));
      }
      case "leave" -> {
        LeaveCommand leave = new LeaveCommand();
        return subcommand(first, leave, arguments, () -> leave.run(System.out, System.err));
      }
      case "clean" -> {
        CleanCommand clean = new CleanCommand();
        return subcommand(first, clean, arguments, () -> clean.run(System.out));
      }
      case "check" -> {
        CheckCommand check = new CheckCommand();
        return subcommand(first, check, arguments, () -> check.run(System.out));
      }
      case "dial-stdio" -> {
        DialStdioCommand dial = new DialStdioCommand();
        return subcommand(first, dial, arguments, () -> dial.run(System.in, new FileOutputStream(FileDescriptor.out)));
      }
      default -> {
        return serve(arguments);
      }
    }
  }

  private static int serve(String[] arguments) {
    LazyMBeans.use();
    HeadStart.begin();
    Options options = new Options();
    CommandLine commandLine = Options.newParser(options);
    try {
      commandLine.parseArgs(arguments);
      if (commandLine.isUsageHelpRequested()) {
        commandLine.usage(System.out);
        return 0;
      }
      if (options.version) {
        System.out.println(PROGRAM + ProgramVersion.TEXT);
        return 0;
      }
      List<String> given = commandLine.getParseResult().expandedArgs();
      List<String> all = SecretFlags.withValues(
          options.configurationFile == null ? given : ConfigurationFile.prependTo(options.configurationFile, given));
      return serve(all.equals(given) ? options : Options.read(all), all);
    } catch (ParameterException unreadable) {
      return failed(unreadable.getMessage() + "; 'swarmd --help' lists the flags");
    } catch (InvalidOption | IdentityException unusable) {
      return failed(unusable.getMessage());
    } catch (LargerStepException refusal) {
      failed(refusal.getMessage());
      return LargerStepException.EXIT_CODE;
    }
  }

  private static int serve(Options given, List<String> allArguments) {
    BoringSsl.use(); // HeadStart may still be loading it; this waits
    OneTimeFlags oneTime = OneTimeFlags.of(given);
    List<String> arguments = given.takeOver.dryRun ? allArguments : oneTime.withoutUsed(allArguments);
    Options options = arguments.equals(allArguments) ? given : Options.read(arguments);
    options.check();
    if (options.takeOver.isRequested() && !TakeOver.announce(options, System.out)) {
      return 0;
    }
    ((Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME)).setLevel(LogLevel.parse(options.logLevel));
    NodeUpgrade.prepare(options, Instant.now());
    oneTime.begin();
    OldGenerationGc.limit();
    IdleMemory.watch();
    return options.engineApi.isEnabled() ? serveDocker(options, arguments) : serve(options);
  }

  private static int subcommand(String name, Object command, String[] arguments, Runnable run) {
    CommandLine commandLine = Options.newParser(command);
    ((Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME)).setLevel(Level.WARN);
    try {
      commandLine.parseArgs(Arrays.copyOfRange(arguments, 1, arguments.length));
      if (commandLine.isUsageHelpRequested()) {
        commandLine.usage(System.out);
      } else {
        run.run();
      }
      return 0;
    } catch (ParameterException unreadable) {
      return failed(unreadable.getMessage() + "; 'swarmd " + name + " --help' lists the flags");
    } catch (RuntimeException failure) {
      return failed(FailureMessage.of(failure));
    }
  }

  private static void dump(Dump dump) {
    PrintStream out = new PrintStream(new BufferedOutputStream(new FileOutputStream(FileDescriptor.out)), false,
        StandardCharsets.UTF_8);
    dump.run(out);
    out.flush();
  }

  private static int serve(Options options) {
    try (WebUiLauncher page = WebUiLauncher.of(options); Node node = Node.start(options)) {
      page.show(node::ownManager, node::managerFailure);
      StartUpMemory.releaseAfter(node.ready());
      Runtime.getRuntime().addShutdownHook(new Thread(() -> stopWhenAsked(node), "stop"));
      return node.awaitEnd().map(Main::failed).orElse(0);
    } catch (InvalidOption | LargerStepException refused) {
      throw refused;
    } catch (RuntimeException failure) {
      log.debug("the node does not start", failure);
      return failed(FailureMessage.of(failure));
    }
  }

  /** Serves the Engine API, through which the node joins and leaves a cluster. */
  private static int serveDocker(Options options, List<String> arguments) {
    try (WebUiLauncher page = WebUiLauncher.of(options); SwarmMode swarm = SwarmMode.start(arguments, options.stateDirectory);
        EngineApi api = EngineApi.start(options.engineApi.listeners(), RunningProgram.describe(ProgramVersion.TEXT, options),
        swarm, LocalEngine.at(options::engineAddress)
            .redirectingSocketTo(options.engineApi.socket().filter(DockerSocket::persistent).map(DockerSocket::path)))) {
      page.show(() -> swarm.standing().managers(), swarm::managerFailure);
      Thread stop = new Thread(() -> {
        api.close();
        swarm.close();
        Runtime.getRuntime().halt(0);
      }, "stop");
      Runtime.getRuntime().addShutdownHook(stop);
      RuntimeException failure = swarm.awaitFailure();
      Runtime.getRuntime().removeShutdownHook(stop);
      throw failure;
    } catch (InvalidOption | LargerStepException refused) {
      throw refused;
    } catch (IOException | RuntimeException failure) {
      return failed(FailureMessage.of(failure));
    }
  }

  /** Java exits with 128 plus the signal's number, which service managers treat as a failure. */
  private static void stopWhenAsked(Node node) {
    if (node.stop()) {
      Runtime.getRuntime().halt(0);
    }
  }

  private static int failed(String line) {
    System.err.println("Error: " + VisibleText.message(line));
    return 1;
  }

  /**
   * Initializes slow parts that every node needs (keys, certificates and TLS) on its own thread while the flags are read. Errors
   * are ignored here; the first use reports them.
   */
  private static final class HeadStart {

    private HeadStart() {}

    static void begin() {
      Thread.ofPlatform().daemon().name("head-start").start(() -> {
        BoringSsl.use();
        CertificateAuthority.create(Instant.now());
        TlsContexts.anonymousUnverified();
      });
    }
  }

  /** Describes this program and its machine to docker clients. */
  static final class RunningProgram {

    private RunningProgram() {}

    static Program describe(String version, Options options) {
      long memory = ManagementFactory.getOperatingSystemMXBean() instanceof com.sun.management.OperatingSystemMXBean machine
          ? machine.getTotalMemorySize() : 0;
      boolean isNamed = !options.hostname.isEmpty();
      return new Program(version, isNamed ? options.hostname : MachineDescription.hostname(), isNamed, architecture(),
          System.getProperty("os.version"), system(), Runtime.getRuntime().availableProcessors(), memory,
          options.stateDirectory.toString());
    }

    private static String architecture() {
      String java = System.getProperty("os.arch");
      return java.equals("amd64") ? "x86_64" : java;
    }

    private static String system() {
      return OsRelease.field(OsRelease.FILE, "PRETTY_NAME").orElse("Linux");
    }
  }
}
