package io.swarmd.swarmctl.completion;

import io.grpc.StatusRuntimeException;
import io.swarmd.api.ControlGrpc.ControlBlockingStub;
import io.swarmd.api.ListClustersRequest;
import io.swarmd.api.ListConfigsRequest;
import io.swarmd.api.ListNetworksRequest;
import io.swarmd.api.ListNodesRequest;
import io.swarmd.api.ListSecretsRequest;
import io.swarmd.api.ListServicesRequest;
import io.swarmd.api.ListTasksRequest;
import io.swarmd.api.ListVolumesRequest;
import io.swarmd.api.Task;
import io.swarmd.model.label.KnownLabels;
import io.swarmd.model.service.Stack;
import io.swarmd.model.text.VisibleText;
import io.swarmd.swarmctl.command.ArgumentRule;
import io.swarmd.swarmctl.command.Catalogue;
import io.swarmd.swarmctl.command.Command;
import io.swarmd.swarmctl.command.CommandException;
import io.swarmd.swarmctl.command.CommandPath;
import io.swarmd.swarmctl.command.Flag;
import io.swarmd.swarmctl.command.Group;
import io.swarmd.swarmctl.command.Invocation;
import io.swarmd.swarmctl.command.Parser;
import io.swarmd.swarmctl.command.Program;
import io.swarmd.swarmctl.command.UsageException;
import io.swarmd.swarmctl.lookup.Names;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Completion for shells. Each shell's script calls this program to get suggestions, so that they always match the help (control
 * sheet, 18.7).
 */
public final class CompletionCommands {

  private static final String SUGGEST = "__complete";
  private static final Flag NO_DESCRIPTIONS = Flag.toggle("--no-descriptions", "disable completion descriptions");
  /** Timeout for managers that do not answer. */
  private static final int PATIENCE_SECONDS = 10;

  private CompletionCommands() {}

  public static Group group() {
    return Group.of("completion", "Generate shell completion scripts", () -> List.of(
        script("bash"), script("fish"), script("powershell"), script("zsh")));
  }

  private static Command script(String shell) {
    return Command.of(shell, "Print the script for " + shell, "", arguments -> refuseAny(shell, arguments),
        List.of(NO_DESCRIPTIONS), in -> in.out().print(in.on(NO_DESCRIPTIONS.name())
            ? read(shell).replace(SUGGEST, SUGGEST + " " + NO_DESCRIPTIONS.name()) : read(shell)));
  }

  /** Throws SwarmKit's error text. */
  private static void refuseAny(String shell, List<String> arguments) {
    if (!arguments.isEmpty()) {
      throw new UsageException(
          "unknown command \"" + arguments.getFirst() + "\" for \"swarmctl completion " + shell + "\"");
    }
  }

  private static String read(String shell) {
    try (InputStream script = CompletionCommands.class.getResourceAsStream("swarmctl." + shell)) {
      return new String(script.readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException broken) {
      throw new UncheckedIOException(broken);
    }
  }

  /** The command that the scripts call. Its last argument is the incomplete word, the others are the words before it. */
  public static Command suggest(Supplier<Catalogue> catalogue) {
    return Command.of(SUGGEST, "", "", ArgumentRule.some("nothing to complete"), List.of(NO_DESCRIPTIONS), in -> {
      List<String> before = in.arguments().subList(0, in.arguments().size() - 1);
      Invocation there = Parser.value(Parser.locate(catalogue.get().top(), before), Program.SOCKET).map(in::at).orElse(in);
      new Completion(catalogue.get(), kind -> names(kind, there)).suggest(before, in.arguments().getLast())
          .stream().map(suggestion -> VisibleText.value(suggestion.word()) + (in.on(NO_DESCRIPTIONS.name())
              || suggestion.does().isEmpty() ? "" : "\t" + VisibleText.value(suggestion.does())))
          .forEach(line -> in.out().print(line + System.lineSeparator()));
    });
  }

  /** Returns no names if no manager answers. */
  private static Stream<Suggestion> names(Named kind, Invocation in) {
    try {
      return kind.names(in.control().withDeadlineAfter(PATIENCE_SECONDS, TimeUnit.SECONDS));
    } catch (CommandException | StatusRuntimeException nobody) {
      return Stream.empty();
    }
  }

  /**
   * Suggests words for the end of a command line.
   *
   * @param names returns the names of all objects of a kind
   */
  private record Completion(Catalogue catalogue, Function<Named, Stream<Suggestion>> names) {

    /** Tells the shell to suggest files. */
    static final Suggestion FILES = new Suggestion(":files", "");

    /** @param before the words before the incomplete one, without the program's name */
    List<Suggestion> suggest(List<String> before, String typed) {
      // Some shells split --flag=value into three words.
      if (typed.equals("=")) {
        return suggest(Stream.concat(before.stream(), Stream.of("=")).toList(), "");
      }
      boolean afterEquals = !before.isEmpty() && before.getLast().equals("=");
      List<String> words = afterEquals ? before.subList(0, before.size() - 1) : before;
      // They split the key=value of a label or a filter, too. Such a value is no argument of the command.
      if (afterEquals && !words.isEmpty() && !words.getLast().startsWith("-")) {
        return List.of();
      }
      Parser.Line line = Parser.locate(catalogue.top(), words);
      Optional<Flag> open = words.isEmpty() ? Optional.empty()
          : line.place().flag(words.getLast()).filter(flag -> !flag.isSwitch());
      int equals = typed.startsWith("--") ? typed.indexOf('=') : -1;
      if (open.isPresent()) {
        return values(line.place(), open.get(), "", typed);
      }
      if (equals > 0) {
        return line.place().flag(typed.substring(0, equals))
            .map(flag -> values(line.place(), flag, typed.substring(0, equals + 1), typed)).orElse(List.of());
      }
      return (typed.startsWith("-") ? flags(line.place()) : words(line))
          .filter(suggestion -> suggestion.word().startsWith(typed)).toList();
    }

    private static Stream<Suggestion> flags(CommandPath place) {
      return place.flags().stream().map(flag -> new Suggestion(flag.name(), flag.help()));
    }

    private Stream<Suggestion> words(Parser.Line line) {
      Optional<Command> command = line.place().command();
      if (command.isPresent()) {
        return Named.inArguments(command.get().arguments()).map(names).orElse(Stream.empty());
      }
      return Parser.strayWord(line).isPresent() ? Stream.empty() : line.place().entries().stream()
          .map(entry -> new Suggestion(entry.name(), entry.summary()));
    }

    /** Suggests values for a flag; in a list only the last value is completed. */
    private List<Suggestion> values(CommandPath place, Flag flag, String prefix, String typed) {
      String head = flag.kind() == Flag.Kind.LIST && typed.contains(",")
          ? typed.substring(0, typed.lastIndexOf(',') + 1) : prefix;
      Optional<Named> kind = Named.inFlag(flag.name());
      boolean isLabel = List.of("--label", "--label-add").contains(flag.name());
      if (flag.kind() == Flag.Kind.TEXT && flag.values().isEmpty() && kind.isEmpty() && !isLabel
          || flag.name().endsWith("-file")) {
        return List.of(FILES);
      }
      return Stream.concat(flag.values().stream().map(value -> new Suggestion(value, "")),
              isLabel ? labels(place) : kind.map(names).orElse(Stream.empty()))
          .map(value -> new Suggestion(head + value.word(), value.does()))
          .filter(suggestion -> suggestion.word().startsWith(typed)).toList();
    }

    /** Suggests the labels of the object that the command's group is named after. Descriptions lose their Markdown. */
    private static Stream<Suggestion> labels(CommandPath place) {
      return KnownLabels.all().stream()
          .filter(label -> label.isSetByUsers() && label.target().name().equalsIgnoreCase(place.path().getFirst().name()))
          .map(label -> new Suggestion(label.name() + (label.isSwitch() ? "=true" : "="),
              label.help().replaceAll("[\\[`]|]\\([^)]*\\)", "")));
    }
  }

  /** Kinds of objects whose names can be suggested. */
  private enum Named {
    CLUSTER(control -> control.listClusters(ListClustersRequest.getDefaultInstance()).getClustersList().stream()
        .map(cluster -> name(cluster.getSpec().getAnnotations().getName()))),
    CONFIG(control -> control.listConfigs(ListConfigsRequest.getDefaultInstance()).getConfigsList().stream()
        .map(config -> name(config.getSpec().getAnnotations().getName()))),
    NETWORK(control -> control.listNetworks(ListNetworksRequest.getDefaultInstance()).getNetworksList().stream()
        .map(network -> name(network.getSpec().getAnnotations().getName()))),
    NODE(control -> control.listNodes(ListNodesRequest.getDefaultInstance()).getNodesList().stream()
        .map(node -> name(Names.of(node)))),
    SECRET(control -> control.listSecrets(ListSecretsRequest.getDefaultInstance()).getSecretsList().stream()
        .map(secret -> name(secret.getSpec().getAnnotations().getName()))),
    SERVICE(control -> control.listServices(ListServicesRequest.getDefaultInstance()).getServicesList().stream()
        .map(service -> name(service.getSpec().getAnnotations().getName()))),
    STACK(control -> control.listServices(ListServicesRequest.getDefaultInstance()).getServicesList().stream()
        .map(service -> name(Stack.of(service.getSpec().getAnnotations()))).distinct()),
    TASK(control -> control.listTasks(ListTasksRequest.getDefaultInstance()).getTasksList().stream().map(Named::task)),
    VOLUME(control -> control.listVolumes(ListVolumesRequest.getDefaultInstance()).getVolumesList().stream()
        .map(volume -> name(volume.getSpec().getAnnotations().getName())));

    private final Function<ControlBlockingStub, Stream<Suggestion>> names;

    Named(Function<ControlBlockingStub, Stream<Suggestion>> names) {
      this.names = names;
    }

    Stream<Suggestion> names(ControlBlockingStub control) {
      return names.apply(control).filter(suggestion -> !suggestion.word().isEmpty());
    }

    /** Finds the kind that a command's arguments name, from its usage; a new object's name cannot be suggested. */
    static Optional<Named> inArguments(String shown) {
      return Arrays.stream(values())
          .filter(kind -> shown.contains("<" + kind + " ID") || kind == CLUSTER && shown.contains("cluster name")
              || kind == STACK && shown.contains("<stack>"))
          .findFirst();
    }

    /** Finds the kind that a flag's value names: {@code --rm-secret} takes a secret. */
    static Optional<Named> inFlag(String flag) {
      return Arrays.stream(values()).filter(kind -> kind != VOLUME) // services take a path there
          .filter(kind -> flag.equals("--" + kind) || flag.equals("--add-" + kind) || flag.equals("--rm-" + kind))
          .findFirst();
    }

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }

    private static Suggestion name(String name) {
      return new Suggestion(name, "");
    }

    /** Suggests a task's id, and shows its service. */
    private static Suggestion task(Task task) {
      return new Suggestion(task.getId(), task.getServiceAnnotations().getName() + "." + task.getSlot());
    }
  }
}
