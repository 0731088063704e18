package io.swarmd.interop.beside;

import io.swarmd.testtools.engine.Engine;
import io.swarmd.testtools.engine.Folder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;

/** An image with python3, bash and getent, made from files of this machine, so that no registry is needed. */
final class PythonImage {

  static final String NAME = "python:latest";

  /** Copies the programs from their locations in Debian to the given directory and writes it as an archive. */
  private static final String PACK = """
      set -e
      PATH=/usr/bin:/usr/sbin
      cd "$1"
      mkdir -p usr/bin usr/lib usr/lib64 dev etc proc run sys tmp
      for folder in bin lib lib64; do ln -s usr/$folder $folder; done
      for program in python3 bash getent cat sleep; do
        found=$(command -v $program)
        cp -L "$found" usr/bin/
        ldd "$found" | grep -o '/[^ ]*' | xargs -r cp -L --parents -t .
      done
      ln -s bash usr/bin/sh
      modules=$(python3 -c 'import os; print(os.path.dirname(os.__file__))')
      # With __pycache__, or each container would compile the modules that it imports.
      tar -C / --exclude={test,idlelib,'config-*',lib2to3,pydoc_data,distutils,unittest} -c "${modules#/}" | tar -x
      echo 'hosts: files dns' > etc/nsswitch.conf
      echo 'root:x:0:0::/:/bin/sh' > etc/passwd
      tar -c .
      """;

  private static byte[] archive;

  private PythonImage() {}

  /** Imports the image into an Engine that does not have it. */
  static void importInto(Engine engine) {
    if (!engine.docker("image", "inspect", NAME).succeeded()) {
      engine.docker(archive(), "import", "-", NAME).orFail();
    }
  }

  private static synchronized byte[] archive() {
    if (archive == null) {
      try (Folder root = Folder.create()) {
        Process pack = new ProcessBuilder("bash", "-c", PACK, "pack", root.path().toString()).start();
        archive = pack.getInputStream().readAllBytes();
        if (archive.length == 0) {
          throw new IOException(new String(pack.getErrorStream().readAllBytes(), StandardCharsets.UTF_8));
        }
      } catch (IOException failure) {
        throw new UncheckedIOException(failure);
      }
    }
    return archive;
  }
}
