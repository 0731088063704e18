package io.swarmd.swarmctl.service.option;

import com.google.protobuf.BoolValue;
import io.swarmd.api.ContainerSpec;
import io.swarmd.api.ContainerSpec.Isolation;
import io.swarmd.api.ServiceSpec;
import io.swarmd.swarmctl.command.Flag;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Options for the process of a task and its user (control sheet, 18.2). Lists replace the previous values. */
final class ContainerOptions {

  private static final Items<String> GROUPS = Items.texts("group", "supplementary user groups", OptionValue::whole,
      spec -> container(spec).getGroupsList(), (spec, groups) -> change(spec).clearGroups().addAllGroups(groups));
  private static final Items<Map.Entry<String, String>> LABELS = Items.pairs("container-label",
      "labels of the containers (key=value)", spec -> container(spec).getLabelsMap(),
      (spec, labels) -> change(spec).clearLabels().putAllLabels(labels));
  private static final Items<Map.Entry<String, String>> KERNEL_SETTINGS = Items.pairs("sysctl",
      "sysctl options (key=value)", spec -> container(spec).getSysctlsMap(),
      (spec, settings) -> change(spec).clearSysctls().putAllSysctls(settings));

  static final Option TERMINAL =
      Option.ofContainer(Flag.toggle("--tty", "-t", "allocate a pseudo-TTY"), (given, c) -> c.setTty(given.on()));
  static final List<Option> SHARED = List.of(
      Option.ofContainer(Flag.text("--image", "the image to run"), (given, c) -> c.setImage(given.text())),
      Option.ofContainer(Flag.text("--hostname", "container host name"), (given, c) -> c.setHostname(given.text())),
      Option.ofContainer(Flag.list("--command", "command that overrides the image's entrypoint"),
          (given, c) -> c.clearCommand().addAllCommand(given.in().list("--command"))),
      Option.ofContainer(Flag.text("--entrypoint", "like --command, as one string with shell quoting"),
          (given, c) -> c.clearCommand().addAllCommand(given.read(ShellWords::split))),
      Option.ofContainer(Flag.list("--args", "arguments for the command"),
          (given, c) -> c.clearArgs().addAllArgs(given.in().list("--args"))),
      TERMINAL,
      Option.ofContainer(Flag.toggle("--open-stdin", "keep standard input open"),
          (given, c) -> c.setOpenStdin(given.on())),
      Option.ofContainer(Flag.toggle("--init", "run an init process in each container"),
          (given, c) -> c.setInit(BoolValue.of(given.on()))),
      Option.ofContainer(Flag.text("--user", "user name or UID, optionally with :group").shorthand("-u"),
          (given, c) -> c.setUser(given.text())),
      Option.ofContainer(Flag.text("--workdir", "working directory in the container").shorthand("-w"),
          (given, c) -> c.setDir(given.text())),
      Option.ofContainer(Flag.toggle("--read-only", "mount the root file system read-only"),
          (given, c) -> c.setReadOnly(given.on())),
      Option.ofContainer(Flag.text("--stop-signal", "signal to stop the container"),
          (given, c) -> c.setStopSignal(given.text())),
      Option.ofContainer(Flag.span("--stop-grace-period", "10s", "time to wait before killing the container"),
          (given, c) -> c.setStopGracePeriod(given.span())),
      Option.ofContainer(Flag.text("--isolation", "default", "container isolation mode: default, process, hyperv")
              .oneOf("default", "process", "hyperv"),
          (given, c) -> c.setIsolation(given.read(ContainerOptions::isolation))));
  static final List<Option> CREATE = List.of(GROUPS.create(), LABELS.create(), KERNEL_SETTINGS.create());
  static final List<Option> UPDATE = Option.all(GROUPS.update(), LABELS.update(), KERNEL_SETTINGS.update());

  private ContainerOptions() {}

  private static ContainerSpec container(ServiceSpec.Builder spec) {
    return spec.getTask().getContainer();
  }

  private static ContainerSpec.Builder change(ServiceSpec.Builder spec) {
    return spec.getTaskBuilder().getContainerBuilder();
  }

  private static Isolation isolation(String text) {
    return switch (text.toLowerCase(Locale.ROOT)) {
      case "default" -> Isolation.ISOLATION_DEFAULT;
      case "process" -> Isolation.ISOLATION_PROCESS;
      case "hyperv" -> Isolation.ISOLATION_HYPERV;
      default -> throw new IllegalArgumentException("must be default, process or hyperv");
    };
  }

  /** Splits a command line at blanks, and handles quotes and escapes like a shell. */
  private static final class ShellWords {

    private ShellWords() {}

    /** @throws IllegalArgumentException for a quote or escape without an end */
    static List<String> split(String text) {
      List<String> words = new ArrayList<>();
      StringBuilder word = null;
      char quote = 0;
      for (int at = 0; at < text.length(); at++) {
        char c = text.charAt(at);
        if (quote == 0 && Character.isWhitespace(c)) {
          if (word != null) {
            words.add(word.toString());
          }
          word = null;
          continue;
        }
        word = word == null ? new StringBuilder() : word;
        if (c == '\\' && quote != '\'') {
          if (++at == text.length()) {
            throw new IllegalArgumentException("nothing follows the last backslash");
          }
          word.append(text.charAt(at));
        } else if (quote == 0 && (c == '"' || c == '\'')) {
          quote = c;
        } else if (c == quote) {
          quote = 0;
        } else {
          word.append(c);
        }
      }
      if (quote != 0) {
        throw new IllegalArgumentException("the quote " + quote + " is not closed");
      }
      if (word != null) {
        words.add(word.toString());
      }
      return words;
    }
  }
}
