package io.swarmd.dockerapi.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;
import org.apache.commons.compress.archivers.tar.TarConstants;
import org.junit.jupiter.api.Test;

class ImageArchiveTest {

  /** @param entries {@code NAME=CONTENT}, or {@code NAME>TARGET} for a link */
  private static List<String> copy(String... entries) throws IOException {
    ByteArrayOutputStream saved = new ByteArrayOutputStream();
    try (TarArchiveOutputStream tar = new TarArchiveOutputStream(saved)) {
      tar.setLongFileMode(TarArchiveOutputStream.LONGFILE_GNU);
      for (String text : entries) {
        String[] parts = text.replace('\'', '"').split("[=>]", 2);
        boolean isLink = text.contains(">");
        TarArchiveEntry entry = new TarArchiveEntry(parts[0], isLink ? TarConstants.LF_SYMLINK : TarConstants.LF_NORMAL);
        byte[] content = isLink ? new byte[0] : parts[1].getBytes(StandardCharsets.UTF_8);
        entry.setLinkName(isLink ? parts[1] : "");
        entry.setSize(content.length);
        tar.putArchiveEntry(entry);
        tar.write(content);
        tar.closeArchiveEntry();
      }
    }
    ByteArrayOutputStream copy = new ByteArrayOutputStream();
    ImageArchive.copy(new ByteArrayInputStream(saved.toByteArray()), "shop-web:1", copy);
    List<String> found = new ArrayList<>();
    TarArchiveInputStream tar = new TarArchiveInputStream(new ByteArrayInputStream(copy.toByteArray()));
    for (TarArchiveEntry entry = tar.getNextEntry(); entry != null; entry = tar.getNextEntry()) {
      found.add(entry.getName() + "=" + new String(tar.readAllBytes(), StandardCharsets.UTF_8).replace('"', '\''));
    }
    return found;
  }

  @Test
  void keepsNoNameOfTheArchive() throws IOException {
    assertThat(copy("c=config", "a/l=layer", "b/l>../a/l", "index.json=i", "repositories=r", "./manifest.json=m", "oci-layout>c",
        "manifest.json=[{'Config':'c','RepoTags':['pay-web:1'],'Layers':['a/l','b/l'],'Parent':'p'}]"))
        .containsExactly("file1=config", "file2=layer", "file4=i", "file5=r", "file6=m",
            "manifest.json=[{'Config':'file1','RepoTags':['shop-web:1'],'Layers':['file2','file2']}]");
  }

  @Test
  void rejectsAllButOneCompleteImage() {
    assertThatThrownBy(() -> copy("c=1")).hasMessageContaining("with one image");
    assertThatThrownBy(() -> copy("c=1", "manifest.json=[{'Config':'c'},{'Config':'c'}]")).hasMessageContaining("with one image");
    assertThatThrownBy(() -> copy("c>../outside", "manifest.json=[{'Config':'c'}]")).hasMessageContaining("lacks a file");
    assertThatThrownBy(() -> copy("c".repeat(10_000) + "=1")).hasMessageContaining("too large a header");
  }
}
