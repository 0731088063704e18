package io.swarmd.agent.docker.capture;

import static io.swarmd.agent.docker.capture.Trees.digest;
import static io.swarmd.agent.docker.capture.Trees.shell;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.swarmd.agent.system.ExtendedAttributes;
import io.swarmd.restic.Cancellation;
import io.swarmd.testtools.Tools;
import io.swarmd.testtools.Waits;
import java.io.IOException;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("longer")
class FileCaptureTest {

  @TempDir
  private Path root;
  private Path source;
  private final Cancellation cancellation = new Cancellation();

  private KeptCopies copies;
  private Round round;

  @BeforeEach
  void createSource() throws IOException {
    source = Files.createDirectory(root.resolve("source"));
    copies = new KeptCopies(root.resolve("node"));
  }

  @AfterEach
  void stop() {
    copies.close();
  }

  private FileCapture copiedOnce() throws IOException {
    round = copies.beginRound(cancellation);
    FileCapture capture = round.add("data", source);
    capture.livePass(cancellation);
    return capture;
  }

  private Path finish(FileCapture capture) throws IOException {
    try (Round open = round) {
      capture.lastPass(cancellation);
      open.commit(cancellation);
    }
    return copies.of("data").data();
  }

  private void awaitRest(Path file) {
    await().atMost(Waits.WAIT_TIMEOUT)
        .until(() -> ((FileTime) Files.getAttribute(file, "unix:ctime")).toInstant().isBefore(Instant.now().minusMillis(1100)));
  }

  @Test
  void keepsEverythingThatTarSees() throws IOException {
    Tools.need(Tools.ROOT);
    shell(source, """
        mkdir -p a/b empty; echo one > a/file; ln a/file a/b/link; ln -s /etc/passwd outside; ln -s missing a/dangling
        mkfifo pipe; mknod null c 1 3; : > nothing; echo odd > $'\\xff two\\nlines%41'; echo end > sparse; truncate -s 64M sparse
        chown -h 4000000000:70 a/file a/b outside; chmod 6755 a/file; chmod 1730 . a/b; touch -h -d 1969-07-20 outside nothing
        """);
    ExtendedAttributes.write(source + "/a/file", "trusted.note", "\0\u00ff");
    ExtendedAttributes.write(source + "/a", "trusted.empty", "");

    Path copy = finish(copiedOnce());

    assertThat(digest(copy)).isEqualTo(digest(source));
    assertThat(Long.parseLong(shell(copy, "du -k sparse | cut -f1").strip())).isLessThan(64);
  }

  private FileCapture withDatabaseKept() throws IOException {
    FileCapture capture = copiedOnce();
    capture.onlinePass(cancellation);
    capture.freeze(path -> path.equals("db") || path.startsWith("db/table"));
    return capture;
  }

  @Test
  void keptFilesStayAsTheyWereCopiedOnline() throws IOException {
    shell(source, "mkdir db; echo one | tee db/table1 db/table2 db/log");
    FileCapture capture = withDatabaseKept();

    shell(source, "echo two | tee db/table1 db/table3 db/log; mv db/table2 db/log2; echo two > db/log2");
    capture.livePass(cancellation);

    assertThat(shell(finish(capture), "grep -r . db | sort").lines())
        .containsExactly("db/log2:two", "db/log:two", "db/table1:one", "db/table2:one");
  }

  @Test
  void nothingIsWrittenThroughAKeptLink() throws IOException {
    shell(source, "mkdir ../outside; ln -s " + root.resolve("outside") + " db");
    FileCapture capture = withDatabaseKept();

    shell(source, "rm db; mkdir db; echo one > db/log");

    assertThatThrownBy(() -> finish(capture)).hasMessage("the directory of db/log was replaced during the copy");
    assertThat(root.resolve("outside")).isEmptyDirectory();
  }

  static Stream<String> changes() {
    return Stream.of("echo ONE > a/file", "echo more >> a/file", "truncate -s 1 a/file", "rm -r a", "chmod 600 a/file",
        "mv a c; mv b a", "rm -r a; echo file > a", "rm b/file; mkdir b/file; echo new > b/file/new", "ln a/file b/other",
        "touch -r a/file time; echo ONE > a/file; touch -r time a/file", "printf x | dd of=large bs=1 seek=300000 conv=notrunc",
        "rm a/file; ln b/file a/file", "ln -sf b/file a/file", "fallocate -p -o 4096 -l 8192 large", "rm -r a; ln -s b a",
        "mv large a/file", "printf x | dd of=$'\\xff' bs=1 seek=500000 conv=notrunc",
        "rm linked", "echo more >> linked", "cp linked new; mv new b/other-link");
  }

  private void fill() throws IOException {
    shell(source, "mkdir a b; echo one > a/file; echo two > b/file; head -c 700000 /dev/urandom > large; "
        + "truncate -s 1M $'\\xff'; echo three > linked; ln linked b/other-link");
    awaitRest(source.resolve("linked"));
  }

  @ParameterizedTest
  @MethodSource("changes")
  void lastPassHasWhatChangedAfterTheCopy(String change) throws IOException {
    fill();
    FileCapture capture = copiedOnce();

    shell(source, change);

    assertThat(digest(finish(capture))).isEqualTo(digest(source));
  }

  @ParameterizedTest
  @MethodSource("changes")
  void nextRoundHasWhatChangedAfterTheLastOne(String change) throws IOException {
    fill();
    finish(copiedOnce());
    String version = copies.of("data").facts().version();

    shell(source, change);

    assertThat(digest(finish(copiedOnce()))).isEqualTo(digest(source));
    assertThat(copies.of("data").facts().version()).isNotEqualTo(version);
  }

  @Test
  void seesWritesToMappedPagesThatWereDirtyAlready() throws IOException {
    Path file = Files.write(source.resolve("mapped"), new byte[4096]);
    FileCapture capture = copiedOnce();
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
      MappedByteBuffer page = channel.map(FileChannel.MapMode.READ_WRITE, 0, 4096);
      page.put(0, (byte) 1);
      awaitRest(file);
      capture.livePass(cancellation);

      page.put(0, (byte) 2);

      assertThat(Files.readAllBytes(finish(capture).resolve("mapped"))).startsWith(2);
    }
  }

  @Test
  void neverWritesThroughALinkOfAnEarlierPass() throws IOException {
    Path outside = Files.createDirectory(root.resolve("outside"));
    Files.createSymbolicLink(source.resolve("a"), outside);
    FileCapture capture = copiedOnce();

    shell(source, "rm a; mkdir a; echo text > a/file");

    assertThat(finish(capture).resolve("a/file")).hasContent("text");
    assertThat(outside).isEmptyDirectory();
  }

  @ParameterizedTest
  @ValueSource(strings = {"mkfifo new", "ln -s /etc/passwd new", "echo other > new"})
  void readsNothingThatHasReplacedAListedFile(String replacement) throws IOException {
    Path file = Files.writeString(source.resolve("file"), "text");
    FileEntry listed;
    try (ListingFile.Reader<FileEntry> entries = FileListing.of(file, root).entries()) {
      listed = entries.take().orElseThrow();
    }

    shell(source, replacement + "; mv new file");

    assertThatThrownBy(() -> new SourceFile(RawPath.of(file), listed).close()).hasMessageContaining("was replaced");
  }

  @Test
  void copiesASingleFile() throws IOException {
    source = Files.writeString(source.resolve("site.db"), "rows");
    FileCapture capture = copiedOnce();

    assertThat(finish(capture)).hasContent("rows");
    Files.writeString(source, "more rows");
    assertThat(finish(copiedOnce())).hasContent("more rows");
  }

  @Test
  void holesTakeNoSpace() throws IOException {
    shell(source, "truncate -s " + Files.getFileStore(source).getTotalSpace() + " huge; echo end >> huge");

    assertThat(shell(finish(copiedOnce()), "tail -c 4 huge; du -k huge | cut -f1").lines()).containsExactly("end", "4");
  }
}
