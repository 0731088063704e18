package io.swarmd.swarmd.migration;

import io.swarmd.identity.file.StateDirectory;
import io.swarmd.swarmd.flags.Options;
import java.io.IOException;
import java.util.List;

/** One change of the shape of a node's own files (docs/internals/migrations.md). */
public interface FileMigration {

  /** All migrations, in the order in which they run. */
  List<FileMigration> ALL = List.of(new KeyInRootFile(), new DaemonAddresses(), new LinkedSnapshots());

  /** It is stored, so it must never change. */
  String name();

  /** Replaces each file in one step, and leaves alone those with a newer shape. The node's keys may be locked. */
  void migrate(StateDirectory directory, Options options) throws IOException;
}
