package io.swarmd.agent.database;

import io.swarmd.identity.file.Directories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.rocksdb.NativeLibraryLoader;

/**
 * Loads the native code of RocksDB. RocksDB's own loader leaves a copy of 16 MiB in the directory for temporary files, which only
 * an orderly end of the JVM removes. This one leaves no file, however the process ends.
 */
public final class RocksLibrary {

  private static boolean loaded;

  private RocksLibrary() {}

  /**
   * Loads the library once. Must be called before any other use of RocksDB.
   *
   * @throws DatabaseFailure if there is no space for the library or no permission to run it
   */
  public static synchronized void load() {
    if (loaded) {
      return;
    }
    String temporary = System.getProperty("java.io.tmpdir");
    try {
      Path directory = Files.createTempDirectory("swarmd-native");
      try {
        NativeLibraryLoader.getInstance().loadLibrary(directory.toString());
        loaded = true;
      } finally {
        // Linux keeps a loaded library usable after its file is deleted.
        Directories.deleteTree(directory);
      }
    } catch (IOException | UnsatisfiedLinkError failure) {
      throw new DatabaseFailure("the database's native library cannot be loaded from " + temporary + ": "
          + failure.getMessage() + "; set SWARMD_JAVA_OPTS=-Djava.io.tmpdir=DIRECTORY to use another directory", failure);
    }
  }
}
