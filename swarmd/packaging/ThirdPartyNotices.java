import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.jar.Attributes.Name;
import java.util.jar.JarFile;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.w3c.dom.Node;
import org.w3c.dom.NodeList;
import org.xml.sax.SAXException;

/**
 * Writes the list of the libraries on the programs' class paths, with their licenses and notices. Run it as
 * {@code java ThirdPartyNotices.java CHECKOUT OUTPUT PROGRAM.jar...}, with {@code -Dclient=true} for the client archive.
 *
 * <p>It reads the poms that Maven copies next to the jars. A license plugin in this module would report Maven's merged
 * dependency graph, but the packages hold both programs' class paths, which differ in libraries and versions.
 */
final class ThirdPartyNotices {

  private static final String OWN_GROUP = "io.swarmd";
  /** Texts that jars lack. Each file applies to the jars whose names start with its base name and a hyphen. */
  private static final String SUPPLEMENTS = "swarmd/packaging/licenses/libraries";
  private static final Pattern LEGAL_FILE = Pattern.compile("(?i)(?!.*(\\.class|/)$).*(licen[cs]e|notice|copying).*");
  /** The accepted licenses. If a library offers a choice, the first one here applies. */
  private static final List<License> LICENSES = List.of(
      new License("Apache-2.0", "(The )?Apache( Software)?( License)?,?( [Vv]ersion)?[ -]2(\\.0)?", Optional.of("LICENSE")),
      new License("MIT", "MIT( [Ll]icense)?|Bouncy Castle Licence", Optional.empty()),
      new License("BSD-2-Clause", "BSD[ -]2-Clause( License)?", Optional.empty()),
      new License("BSD-3-Clause", "BSD[ -]3-Clause( License)?", Optional.empty()),
      new License("EPL-2.0", "EPL-2\\.0", Optional.of("swarmd/packaging/licenses/EPL-2.0.txt")));

  /** A license that names its copyright holder has no shared text: each library must supply its own. */
  private record License(String id, String namePattern, Optional<String> sharedText) {}

  private record Pom(String group, String artifact, String version, List<String> licenses) {}

  private final Path checkout;
  private final Set<String> rows = new TreeSet<>();
  private final Map<String, Set<String>> titlesByText = new LinkedHashMap<>();
  private final List<String> errors = new ArrayList<>();

  private ThirdPartyNotices(Path checkout) {
    this.checkout = checkout;
  }

  public static void main(String... arguments) throws IOException {
    ThirdPartyNotices notices = new ThirdPartyNotices(Path.of(arguments[0]));
    Map<String, Path> libraries = new TreeMap<>();
    for (Path program : Stream.of(arguments).skip(2).map(Path::of).toList()) {
      try (JarFile jar = new JarFile(program.toFile())) {
        for (String library : jar.getManifest().getMainAttributes().getValue(Name.CLASS_PATH).split(" ")) {
          libraries.put(library, program.resolveSibling(library));
        }
      }
    }
    for (Path library : libraries.values()) {
      notices.addLibrary(library);
    }
    notices.write(Path.of(arguments[1]));
  }

  private void addLibrary(Path jar) throws IOException {
    Pom pom = readPom(jar.resolveSibling(baseName(jar) + ".pom"));
    if (pom.group().equals(OWN_GROUP)) {
      return;
    }
    String coordinates = String.join(":", pom.group(), pom.artifact(), pom.version());
    License license = LICENSES.stream()
        .filter(known -> pom.licenses().stream().anyMatch(name -> name.matches(known.namePattern()))).findFirst().orElse(null);
    if (license == null) {
      errors.add(coordinates + " has no known license: its pom declares " + pom.licenses() + ". See ThirdPartyNotices.LICENSES.");
      return;
    }
    rows.add("%-13s %s".formatted(license.id(), coordinates));
    Map<String, String> texts = legalTexts(jar);
    texts.forEach(this::addText);
    if (license.sharedText().isPresent()) {
      addText(license.id(), Files.readString(checkout.resolve(license.sharedText().get())));
    } else if (texts.isEmpty()) {
      errors.add("%s has no license text. Add it as %s/%s.txt.".formatted(coordinates, SUPPLEMENTS, pom.artifact()));
    }
  }

  private Map<String, String> legalTexts(Path jar) throws IOException {
    Map<String, String> textsByTitle = new TreeMap<>();
    try (ZipFile zip = new ZipFile(jar.toFile()); Stream<Path> supplements = Files.list(checkout.resolve(SUPPLEMENTS))) {
      for (ZipEntry entry : zip.stream().filter(each -> LEGAL_FILE.matcher(each.getName()).matches()).toList()) {
        textsByTitle.put(baseName(jar) + ": " + entry.getName(),
            new String(zip.getInputStream(entry).readAllBytes(), StandardCharsets.UTF_8));
      }
      for (Path file : supplements.filter(each -> baseName(jar).startsWith(baseName(each) + "-")).sorted().toList()) {
        textsByTitle.merge(baseName(jar), Files.readString(file), String::concat);
      }
    }
    return textsByTitle;
  }

  private void addText(String title, String text) {
    titlesByText.computeIfAbsent(text.replace("\r", "").strip(), _ -> new TreeSet<>()).add(title);
  }

  private void write(Path output) throws IOException {
    if (!errors.isEmpty()) {
      // bin/package shows only the lines of Maven's log that have this prefix.
      throw new IllegalStateException("Licenses are missing:\n[ERROR] " + String.join("\n[ERROR] ", errors));
    }
    Path runtimeNotice = Path.of(System.getProperty("java.home"), "NOTICE");
    boolean isClient = Boolean.getBoolean("client");
    if (!isClient && Files.exists(runtimeNotice)) {
      addText("Java runtime: NOTICE", Files.readString(runtimeNotice));
    }
    List<String> lines = new ArrayList<>();
    lines.add(Files.readString(checkout.resolve("swarmd/packaging/licenses/" + (isClient ? "client-header.txt" : "header.txt")))
        .replace("@JAVA_VERSION@", Runtime.version().toString())
        .replace("@JAVA_VENDOR@", System.getProperty("java.vendor") + " (" + System.getProperty("java.vendor.url") + ")"));
    lines.add(Files.readString(checkout.resolve("swarmd/packaging/licenses/about-libraries.txt")));
    lines.addAll(rows);
    String rule = "=".repeat(80);
    titlesByText.forEach((text, titles) -> lines.addAll(List.of("", rule, String.join("\n", titles), rule, "", text)));
    Files.write(output, lines);
  }

  private static Pom readPom(Path file) throws IOException {
    Node project;
    try {
      project = DocumentBuilderFactory.newInstance().newDocumentBuilder().parse(file.toFile()).getDocumentElement();
    } catch (IOException | ParserConfigurationException | SAXException failure) {
      throw new IOException("Licenses are missing:\n[ERROR] Cannot read " + file, failure);
    }
    List<String> licenses = values(project, "licenses/license/name");
    String group = first(project, "groupId", "parent/groupId");
    // Our modules need no notice. Their parent's file cannot be found: its version is ${revision} until they are installed.
    if (licenses.isEmpty() && !group.equals(OWN_GROUP) && !values(project, "parent").isEmpty()) {
      String parent = first(project, "parent/artifactId") + "-" + first(project, "parent/version");
      licenses = readPom(file.resolveSibling(parent + ".pom")).licenses();
    }
    return new Pom(group, first(project, "artifactId"), first(project, "version", "parent/version"), licenses);
  }

  private static String first(Node project, String... paths) {
    return Stream.of(paths).flatMap(path -> values(project, path).stream()).findFirst().orElseThrow();
  }

  private static List<String> values(Node project, String path) {
    Stream<Node> nodes = Stream.of(project);
    for (String name : path.split("/")) {
      nodes = nodes.flatMap(node -> {
        NodeList children = node.getChildNodes();
        return IntStream.range(0, children.getLength()).mapToObj(children::item);
      }).filter(child -> child.getNodeName().equals(name));
    }
    return nodes.map(node -> node.getTextContent().strip()).toList();
  }

  private static String baseName(Path file) {
    return file.getFileName().toString().replaceFirst("\\.[a-z]+$", "");
  }
}
