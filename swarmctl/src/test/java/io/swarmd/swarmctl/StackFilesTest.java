package io.swarmd.swarmctl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import com.google.protobuf.ByteString;
import io.swarmd.api.ConfigSpec;
import io.swarmd.api.ContainerSpec;
import io.swarmd.api.FileTarget;
import io.swarmd.api.Mount;
import io.swarmd.api.Node;
import io.swarmd.api.NodeRole;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.v1.PackedFile;
import io.swarmd.api.v1.PackedFolder;
import io.swarmd.model.data.FileMerge;
import io.swarmd.model.files.PackedFiles;
import io.swarmd.model.files.Upload;
import io.swarmd.model.node.NetworkCarrier;
import io.swarmd.model.release.Release;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How a deploy handles files and directories that services mount from the project directory. */
class StackFilesTest {

  private static final String[] FROM_A_LAPTOP = {"-H", "tcp://manager.test:2376"};

  private final CommandLineFixture line = new CommandLineFixture();
  @TempDir private Path directory;

  @BeforeEach
  void noLogins() {
    line.environment.put("DOCKER_CONFIG", directory.resolve(".docker").toString());
  }

  @AfterEach
  void close() {
    line.close();
  }

  private Path write(String name, String mode, String content) throws IOException {
    Path file = directory.resolve(name);
    Files.createDirectories(file.getParent());
    for (Path above = file.getParent(); !above.equals(directory); above = above.getParent()) {
      Files.setPosixFilePermissions(above, PosixFilePermissions.fromString("rwxr-xr-x"));
    }
    return Files.setPosixFilePermissions(Files.writeString(file, content), PosixFilePermissions.fromString(mode));
  }

  private String[] command(String services, String... flags) throws IOException {
    Files.writeString(directory.resolve("compose.yaml"), "services:\n" + services.indent(2));
    return Stream.concat(Stream.of("stack", "deploy", "-d", "--resolve-image=never", "-c", directory + "/compose.yaml", "shop"),
        Stream.of(flags)).toArray(String[]::new);
  }

  private static String web(String... mounts) {
    return "web: {image: nginx, volumes: ['" + String.join("', '", mounts) + "']}";
  }

  /** Returns the spec of web. The manager keeps the services and configs. */
  private ServiceSpec deploy(String services, String... flags) throws IOException {
    line.control.changes.clear();
    line.shows(command(services, flags));
    return spec("shop_web");
  }

  private void keep(ServiceSpec spec) {
    line.control.services.add(Service.newBuilder().setId(spec.getAnnotations().getName()).setSpec(spec).build());
  }

  private ServiceSpec spec(String name) {
    return line.control.services.stream().filter(service -> service.getId().equals(name)).findFirst().orElseThrow().getSpec();
  }

  private static ContainerSpec container(ServiceSpec spec) {
    return spec.getTask().getContainer();
  }

  private List<ConfigSpec> sentConfigs() {
    return line.deploys.last().getConfigsList();
  }

  private void assertRejected(String problem, String services, String... flags) throws IOException {
    line.fails(directory + "/compose.yaml:2: services.web.volumes.0 " + problem, command(services, flags));
    assertThat(line.control.changes).isEmpty();
  }

  private void writeNoise(String name, int bytes) throws IOException {
    byte[] noise = new byte[bytes];
    new Random(1).nextBytes(noise);
    Files.write(write(name, "rw-r--r--", ""), noise);
  }

  @Test
  void aFileIsAPlainConfigWithItsMode() throws IOException {
    write("run.sh", "rwxr-xr-x", "echo");
    ServiceSpec web = deploy(web("./run.sh:/run.sh:ro,z", "/etc/hosts:/h:ro"));

    assertThat(container(web).getMountsList()).extracting(Mount::getSource).containsExactly("/etc/hosts");
    assertThat(container(web).getConfigs(0).getConfigName()).matches("shop_mount\\.run\\.sh\\.[0-9a-f]{8}");
    assertThat(container(web).getConfigs(0).getFile())
        .isEqualTo(FileTarget.newBuilder().setName("/run.sh").setUid("0").setGid("0").setMode(0755).build());
    assertThat(sentConfigs().getFirst().getData().toStringUtf8()).isEqualTo("echo");
    assertThat(web.getAnnotations().getLabelsMap()).as("stock Engines run it").doesNotContainKey("swarmd.unpack");
    assertThat(line.err).isEmpty();
  }

  @Test
  void aDirectoryIsPackedWithoutItsTimes() throws IOException {
    Path script = write("conf/sub/run.sh", "rwxr-xr-x", "echo");
    Files.createSymbolicLink(directory.resolve("conf/link"), Path.of("sub/run.sh"));
    write("empty", "rw-r--r--", "");
    String services = web("./conf:/conf:ro", "./empty:/empty:ro") + "\nother: {image: nginx, volumes_from: [web]}";
    ServiceSpec first = deploy(services);

    assertThat(first.getAnnotations().getLabelsMap()).containsEntry("swarmd.unpack", "/conf,/empty");
    assertThat(container(spec("shop_other")).getConfigsList()).isEqualTo(container(first).getConfigsList());
    assertThat(sentConfigs()).hasSize(2);
    PackedFolder conf = PackedFiles.unpack(sentConfigs().getFirst().getData()).getFolder();
    assertThat(conf.getFiles(0).getLink()).isEqualTo("sub/run.sh");
    assertThat(conf.getFiles(1).getFolder().getFiles(0)).isEqualTo(
        PackedFile.newBuilder().setName("run.sh").setMode(0755).setContent(ByteString.copyFromUtf8("echo")).build());

    List<ConfigSpec> sentFirst = sentConfigs();
    Files.setLastModifiedTime(script, FileTime.fromMillis(0));
    deploy(services);
    assertThat(sentConfigs()).isEqualTo(sentFirst);
    Files.writeString(script, "echo 2");
    deploy(services);
    assertThat(sentConfigs()).extracting(sentFirst::contains).containsExactly(false, true);
  }

  @Test
  void privateFilesBecomeSecrets() throws IOException {
    write("tls/cert", "rw-r--r--", "public");
    write("tls/key", "rw-------", "hush");
    ServiceSpec web = deploy(web("./tls:/tls:ro", "./tls/key:/key:ro"));

    assertThat(sentConfigs()).isEmpty();
    assertThat(container(web).getSecretsList()).extracting(secret -> secret.getFile().getName()).containsExactly("/tls", "/key");
    assertThat(container(web).getSecrets(1).getFile().getMode()).isEqualTo(0600);
    assertThat(container(web).getSecrets(1).getFile().getUid()).isEqualTo(Files.getAttribute(directory, "unix:uid").toString());
  }

  @Test
  void rejectsLinkOutOfDirectory() throws IOException {
    write("conf/a", "rw-r--r--", "a");
    Files.createSymbolicLink(directory.resolve("conf/out"), Path.of("../compose.yaml"));

    assertRejected("cannot send ./conf with the stack: it has the link out, which points outside it; put a copy in its place",
        web("./conf:/conf:ro"));
  }

  @Test
  void oversizedBindIsRejectedEverywhere() throws IOException {
    writeNoise("big/noise", 1100 << 10);

    String tooLarge = "cannot send ./big with the stack: it has 1100 KiB packed, and the limit is 1000 KiB; put it into the "
        + "image, or mount a volume";
    assertRejected(tooLarge, web("./big:/big:ro"), FROM_A_LAPTOP);
    assertRejected("mounts ./missing, which does not exist: create it, or remove the mount", web("./missing:/m:ro"),
        FROM_A_LAPTOP);
    assertRejected(tooLarge, web("./big:/big:ro"));
  }

  @Test
  void pathWrittenByOneServiceIsDataForAll() throws IOException {
    write("data/sub/a", "rw-r--r--", "a");
    String services = web("./data/sub:/srv:ro") + "\napp: {image: app, volumes: ['./data:/data']}";

    assertThat(container(deploy(services)).getMounts(0).getSource()).isEqualTo(directory + "/data/sub");
    assertThat(sentConfigs()).isEmpty();

    line.control.services.clear();
    Mount mount = container(deploy(services, FROM_A_LAPTOP)).getMounts(0);
    assertThat(mount.getSource()).startsWith("shop_data-").isEqualTo(container(spec("shop_app")).getMounts(0).getSource());
    assertThat(mount.getVolumeOptions().getSubpath()).isEqualTo("sub");
  }

  @Test
  void remoteDeploySendsAWritableDirectoryIntoAVolume() throws IOException {
    Path file = write("data/a", "rw-r--r--", "1");
    ServiceSpec first = deploy(web("./data:/data"), FROM_A_LAPTOP);
    Mount mount = container(first).getMounts(0);
    assertThat(mount.getType()).isEqualTo(Mount.Type.VOLUME);
    assertThat(mount.getVolumeOptions().getNocopy()).isTrue();
    assertThat(container(first).getConfigs(0).getFile().getName()).isEqualTo("/data");
    assertThat(deploy(web("./data:/data"), FROM_A_LAPTOP)).isEqualTo(first);
    assertThat(line.err).doesNotContain("./data");
    Files.writeString(file, "2");
    assertThat(deploy(web("./data:/data"))).as("also when typed on a node").isEqualTo(first);
    assertThat(FileMerge.digests(PackedFiles.unpack(line.deploys.last().getConfigs(0).getData())))
        .containsEntry("a", FileMerge.ofContent(Files.readAllBytes(file)));
  }

  @Test
  void nothingIsSentIntoADatabaseAfterTheFirstCopy() throws IOException {
    write("pg/PG_VERSION", "rw-r--r--", "17");
    String services = "web: {image: postgres, volumes: ['./pg:/var/lib/postgresql/data']}";
    ServiceSpec first = deploy(services, FROM_A_LAPTOP);
    write("pg/more", "rw-r--r--", "written by a local server");

    assertThat(deploy(services, FROM_A_LAPTOP)).isEqualTo(first);
    assertThat(line.deploys.last().getConfigsList()).isEmpty();
  }

  @Test
  void directoryThatIsUsedInPlaceStaysThere() throws IOException {
    write("conf/a", "rw-r--r--", "a");
    write("data/a", "rw-r--r--", "a");
    ServiceSpec.Builder running = deploy("web: {image: nginx}").toBuilder();
    ContainerSpec.Builder mounts = running.getTaskBuilder().getContainerBuilder();
    mounts.addMountsBuilder().setSource("/srv/shop/conf").setTarget("/conf").setReadonly(true);
    mounts.addMountsBuilder().setSource("/srv/shop/data").setTarget("/data");
    line.control.services.clear();
    keep(running.build());
    String services = web("./conf:/conf:ro", "./data:/data");

    ContainerSpec fromLaptop = container(deploy(services, FROM_A_LAPTOP));
    assertThat(fromLaptop.getMountsList()).extracting(Mount::getSource).containsExactly("/srv/shop/data");
    assertThat(fromLaptop.getConfigsList()).extracting(config -> config.getFile().getName()).containsExactly("/conf", "/data");
    assertThat(line.deploys.last().getDataDirectoriesMap()).isEqualTo(Map.of("/srv/shop/data", "./data"));
  }

  @Test
  void aDirectoryStaysABindIfNoNodeCanUnpackIt() throws IOException {
    write("conf/a", "rw-r--r--", "a");
    line.control.nodes.add(Node.newBuilder().setId("engine").build());
    ContainerSpec web = container(deploy(web("./conf:/conf:ro", "./conf/a:/a:ro")));

    assertThat(web.getMountsList()).extracting(Mount::getTarget).containsExactly("/conf");
    assertThat(line.err).contains("does not upload it: no node has both swarmd and a Docker Engine");
  }

  @Test
  void aTeamMountsOnlyThePathsThatItIsAllowed() throws IOException {
    write("nginx.conf", "rw-r--r--", "events {}");
    line.deploys.rights.setAdmin(false).addTeamsBuilder().getAllowBuilder().addMounts(directory + "/allowed");
    ContainerSpec web = container(deploy(web("./nginx.conf:/etc/nginx.conf", "./data:/data", "./allowed:/allowed")));

    assertThat(web.getConfigsList()).extracting(config -> config.getFile().getName()).containsExactly("/etc/nginx.conf");
    assertThat(web.getMountsList()).extracting(Mount::getType, Mount::getTarget)
        .containsExactly(tuple(Mount.Type.VOLUME, "/data"), tuple(Mount.Type.BIND, "/allowed"));
    assertThat(line.err).contains("sends the file ./nginx.conf with the stack, so tasks cannot write it");
  }

  private void addCurrentManager() {
    Node.Builder node = Node.newBuilder().setRole(NodeRole.MANAGER);
    node.getDescriptionBuilder().setCanManage(true).setRelease(Release.CURRENT.number()).getEngineBuilder()
        .putLabels(NetworkCarrier.EXECUTOR_LABEL, "docker");
    line.control.nodes.add(node.build());
  }

  @Test
  void secretIsNotAddedToALargeUpload() throws IOException {
    addCurrentManager();
    ServiceSpec.Builder running = deploy("web: {image: nginx}").toBuilder();
    running.getTaskBuilder().getContainerBuilder()
        .addMounts(new Upload("shop", Upload.pathHash("site"), "0123456789ab").mountAt("/site"));
    line.control.services.clear();
    keep(running.build());
    write("site/key", "rw-r--r--", "hush");
    String[] command = command(web("./site:/site:ro"));
    Files.writeString(directory.resolve("compose.yaml"), "secrets: {key: {file: site/key}}", StandardOpenOption.APPEND);

    assertThat(line.run(command)).isEqualTo(255);
    assertThat(line.err).contains("it is too large to be encrypted, and has the secret ./site/key; move private files out of it");
  }

  @ParameterizedTest
  @CsvSource({"1, 209715201, has more than 200 MiB", "20001, 0, 'has more than 20000 files, or 40 levels of directories'"})
  void directoryPastTheLimitOfUploadsIsRejected(int files, long size, String reason) throws IOException {
    addCurrentManager();
    write("site/0", "rw-r--r--", "");
    for (int number = 0; number < files; number++) {
      try (RandomAccessFile file = new RandomAccessFile(directory.resolve("site/" + number).toFile(), "rw")) {
        file.setLength(size);
      }
    }

    assertRejected("cannot send ./site with the stack: it " + reason + "; put it into the image, or mount a volume",
        web("./site:/site:ro"), FROM_A_LAPTOP);
  }

  @Test
  void uploadThatHasGrownOrVanishedDoesNotBecomeABind() throws IOException {
    Path page = write("site/index.html", "rw-r--r--", "hello");
    deploy(web("./site:/site:ro"));
    line.control.changes.clear();

    writeNoise("site/photo", 1100 << 10);
    assertRejected("cannot send ./site with the stack: it has 1100 KiB packed, and the limit is 1000 KiB; put it into the image, "
        + "or mount a volume", web("./site:/site:ro"));
    Files.move(page.getParent(), directory.resolve("elsewhere"));
    assertRejected("mounts ./site, which does not exist: create it, or remove the mount", web("./site:/site:ro"));
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      configs | 17 | .file cannot be read from DUMP: it is larger than 16 MiB
      configs | 5  | ' has 5 MiB, but must have less than 1000 KiB'
      secrets | 5  | ' has 5 MiB, but must have less than 500 KiB'
      """)
  void fileThatIsTooLargeIsNamed(String kind, int mebibytes, String problem) throws IOException {
    Path dump = Files.write(directory.resolve("dump.sql"), new byte[mebibytes << 20]);
    Path file = Files.writeString(directory.resolve("compose.yaml"),
        "services: {web: {image: nginx}}\n" + kind + ": {c: {file: dump.sql}}");

    line.fails(file + ":2: " + kind + ".c" + problem.replace("DUMP", dump.toString()),
        "stack", "deploy", "-d", "-c", file.toString(), "shop");
  }

  @Test
  void writerInAnInactiveProfileCountsUnlessTheDirectoryIsAlreadyUploaded() throws IOException {
    write("www/index", "rw-r--r--", "hello");
    String reader = web("./www:/www:ro") + "\nshell: {image: sh, profiles: [dev], volumes: ['.:/src', './www:/www:ro']}";
    String both = reader + "\ncertbot: {image: certbot, profiles: [tools], volumes: ['./www:/www']}";

    assertThat(container(deploy(reader)).getMountsList()).isEmpty();
    assertThat(container(deploy(both)).getMountsList()).isEmpty();
    line.control.services.clear();
    assertThat(container(deploy(both)).getMountsList()).extracting(Mount::getSource).containsExactly(directory + "/www");
  }

  /** Lets web run with binds below /srv/shop, as after a deploy from there. */
  private void runsInPlace(String... mounts) throws IOException {
    ServiceSpec.Builder running = deploy("web: {image: nginx}").toBuilder();
    for (String mount : mounts) {
      String[] parts = mount.split(":", -1);
      running.getTaskBuilder().getContainerBuilder().addMountsBuilder().setSource("/srv/shop/" + parts[0]).setTarget(parts[1])
          .setReadonly(parts.length > 2);
    }
    line.control.services.clear();
    keep(running.build());
    line.control.changes.clear();
  }

  private Set<String> sentPaths() {
    return FileMerge.files(PackedFiles.unpack(sentConfigs().getFirst().getData())).keySet();
  }

  @Test
  void readerOfADirectoryAboveDataStaysWithTheDataAndGetsTheOtherFiles() throws IOException {
    write("www/index", "rw-r--r--", "hello");
    Files.delete(write("www/uploads/a", "rw-r--r--", "a"));
    runsInPlace("www:/www:ro", "www/uploads:/uploads");

    ContainerSpec web = container(deploy(web("./www:/www:ro", "./www/uploads:/uploads"), FROM_A_LAPTOP));
    assertThat(web.getMountsList()).extracting(Mount::getSource).containsExactly("/srv/shop/www", "/srv/shop/www/uploads");
    assertThat(web.getConfigsList()).extracting(config -> config.getFile().getName()).containsExactly("/www");
    assertThat(sentPaths()).containsExactly("index");
  }

  @Test
  void writableFileThatIsUsedInPlaceGetsItsChanges() throws IOException {
    write("app.conf", "rw-r--r--", "2");
    runsInPlace("app.conf:/app.conf");

    assertThat(container(deploy(web("./app.conf:/app.conf"), FROM_A_LAPTOP)).getMountsList()).extracting(Mount::getSource)
        .containsExactly("/srv/shop/app.conf");
    assertThat(sentPaths()).containsExactly(FileMerge.ITSELF);
  }

  @Test
  void filesBesideADatabaseAreSentWithoutIt() throws IOException {
    write("app/app.conf", "rw-r--r--", "2");
    writeNoise("app/pg/base", 1100 << 10);
    runsInPlace("app:/app");

    deploy(web("./app:/app") + "\ndb: {image: postgres, volumes: ['./app/pg:/var/lib/postgresql/data']}", FROM_A_LAPTOP);
    assertThat(sentPaths()).containsExactly("app.conf");
  }

  @Test
  void readOnlyDirectoryThatCannotBeSentIsRejectedWhateverItWasBefore() throws IOException {
    writeNoise("site/photo", 1100 << 10);
    runsInPlace("site:/site:ro");

    assertRejected("cannot send ./site with the stack: it has 1100 KiB packed, and the limit is 1000 KiB; put it into the image, "
        + "or mount a volume", web("./site:/site:ro"), FROM_A_LAPTOP);
  }

  @Test
  void changesThatCannotBeSentFailTheDeploy() throws IOException {
    write("data/a", "rw-r--r--", "a");
    ServiceSpec first = deploy(web("./data:/data"), FROM_A_LAPTOP);
    line.control.changes.clear();
    writeNoise("data/noise", 1100 << 10);

    assertRejected("cannot send changes to ./data: it has 1100 KiB packed, and the limit is 1000 KiB; to leave the node's files "
        + "as they are, deploy from a checkout without it", web("./data:/data"), FROM_A_LAPTOP);
    Files.move(directory.resolve("data"), directory.resolve("local"));
    assertThat(deploy(web("./data:/data"), FROM_A_LAPTOP)).isEqualTo(first);
  }

  @Test
  void directoryThatOnlyAnInactiveServiceWritesGetsItsChanges() throws IOException {
    write("www/index", "rw-r--r--", "hello");
    runsInPlace("www:/www:ro");

    deploy(web("./www:/www:ro") + "\ncertbot: {image: certbot, profiles: [tools], volumes: ['./www:/www']}", FROM_A_LAPTOP);
    assertThat(sentPaths()).containsExactly("index");
  }

  @Test
  void deployInPlaceKeepsWhatAnotherHasSent() throws IOException {
    write("conf/a", "rw-r--r--", "a");
    deploy(web("./conf:/conf"));
    ServiceSpec fromLaptop = deploy(web("./conf:/conf"), FROM_A_LAPTOP);

    assertThat(container(fromLaptop).getConfigsCount()).isOne();
    assertThat(deploy(web("./conf:/conf"))).isEqualTo(fromLaptop);
  }

  @Test
  void mountOfTheWholeProjectGetsNeitherItsHistoryNorItsComposeFile() throws IOException {
    write("app.py", "rw-r--r--", "pass");
    writeNoise(".git/pack", 1100 << 10);
    Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
    runsInPlace(":/app");

    deploy(web(".:/app"), FROM_A_LAPTOP);
    assertThat(sentPaths()).containsExactly("app.py");
  }

  @Test
  void copyOfADirectoryShowsTheDataThatOthersWriteWithinIt() throws IOException {
    write("www/index", "rw-r--r--", "hello");
    String services = web("./www:/www/:ro") + "\napp: {image: app, volumes: ['./www/media/uploads:/uploads']}";

    ServiceSpec first = deploy(services, FROM_A_LAPTOP);

    assertThat(container(first).getMountsList()).extracting(Mount::getSource, Mount::getTarget, Mount::getReadonly)
        .containsExactly(tuple(container(spec("shop_app")).getMounts(0).getSource(), "/www/media/uploads", true));
    PackedFile media = PackedFiles.unpack(sentConfigs().getFirst().getData()).getFolder().getFiles(1);
    assertThat(media.getFolder().getFilesList()).extracting(PackedFile::getName, PackedFile::hasFolder)
        .containsExactly(tuple("uploads", true));
    assertThat(deploy(services)).as("typed on a manager").isEqualTo(first);
  }
}
