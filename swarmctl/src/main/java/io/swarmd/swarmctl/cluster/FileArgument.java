package io.swarmd.swarmctl.cluster;

import io.swarmd.swarmctl.command.CommandException;
import io.swarmd.swarmctl.command.Flag;
import io.swarmd.swarmctl.command.Invocation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Function;

/** A file that a flag names. Error messages contain the flag and the file. */
record FileArgument(String flag, Path file) {

  static FileArgument of(Invocation in, Flag flag) {
    return new FileArgument(flag.name(), Path.of(in.text(flag.name())));
  }

  /** @param parser parses the content; the message of its {@link IllegalArgumentException} follows the name of the file */
  <T> T read(Function<byte[], T> parser) {
    try {
      return parser.apply(Files.readAllBytes(file));
    } catch (IOException unreadable) {
      throw new CommandException(flag + ": cannot read " + file + ": " + AtomicFile.reason(unreadable));
    } catch (IllegalArgumentException refused) {
      throw new CommandException(flag + ": " + file + " " + refused.getMessage());
    }
  }
}
