package io.swarmd.swarmctl;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Any;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor.JavaType;
import com.google.protobuf.Duration;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.ListValue;
import com.google.protobuf.Message;
import com.google.protobuf.Struct;
import com.google.protobuf.Timestamp;
import com.google.protobuf.Value;
import com.google.protobuf.util.JsonFormat;
import io.swarmd.api.Cluster;
import io.swarmd.api.Config;
import io.swarmd.api.Network;
import io.swarmd.api.Node;
import io.swarmd.api.Resource;
import io.swarmd.api.Secret;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Texts in objects can neither control the terminal nor fake lines of output. */
class ControlCharactersTest {

  /** Colours, a window title, a line that looks like the program's output, right-to-left text. */
  private static final String TEXT = "a\u001b[31m\u009b1mb\u001b]0;c\u0007\r\nforged\t\u202ed\u2028e\udb40\udc41";
  private static final String SHOWN =
      "a\\u001b[31m\\u009b1mb\\u001b]0;c\\u0007\\r\\nforged\\t\\u202ed\\u2028e\\udb40\\udc41";

  private final CommandLineFixture line = new CommandLineFixture();

  @AfterEach
  void close() {
    line.close();
  }

  @BeforeEach
  void createObjectsWithControlCharacters() {
    line.control.nodes.add((Node) filled(Node.getDefaultInstance()));
    line.control.services.add((Service) filled(Service.getDefaultInstance()));
    line.control.tasks.add((Task) filled(Task.getDefaultInstance()));
    line.control.networks.add((Network) filled(Network.getDefaultInstance()));
    Cluster.Builder cluster = ((Cluster) filled(Cluster.getDefaultInstance())).toBuilder();
    cluster.getRootCaBuilder().clearRootRotation(); // contains certificates
    line.control.clusters.add(cluster.build());
    line.control.secrets.add((Secret) filled(Secret.getDefaultInstance()));
    line.control.configs.add((Config) filled(Config.getDefaultInstance()));
    line.control.resources.add((Resource) filled(Resource.getDefaultInstance()));
  }

  /** Returns a message with that text in all text fields except ids. */
  private static Message filled(Message empty) {
    Message.Builder message = empty.toBuilder();
    for (FieldDescriptor field : empty.getDescriptorForType().getFields()) {
      boolean isPart = field.getJavaType() == JavaType.MESSAGE;
      boolean isTaken = field.getContainingOneof() != null && message.hasOneof(field.getContainingOneof());
      if (isTaken || !isPart && field.getJavaType() != JavaType.STRING) {
        continue;
      }
      Object value = isPart ? part(message.newBuilderForField(field).build())
          : field.getName().endsWith("id") ? "id" : TEXT;
      if (field.isRepeated()) {
        message.addRepeatedField(field, value);
      } else {
        message.setField(field, value);
      }
    }
    return message.build();
  }

  private static Message part(Message empty) {
    boolean isRead = empty instanceof Timestamp || empty instanceof Duration || empty instanceof Any;
    return isRead ? empty : filled(empty);
  }

  @ParameterizedTest
  @ValueSource(strings = {"node ls", "node inspect id", "node ps id", "service ls", "service inspect id", "service ps id",
      "service status", "task ls --all", "task inspect id", "network ls", "network inspect id", "cluster ls",
      "cluster inspect id", "secret ls", "secret inspect id", "config ls", "config inspect id", "resource ls",
      "resource inspect id"})
  void textsCannotFakeLines(String command) throws InvalidProtocolBufferException {
    String[] words = command.split(" ");
    assertVisible(line.shows(words));
    if (!command.contains(" id")) {
      assertVisible(line.shows(with(words, "wide")));
    }
    String json = line.shows(with(words, "json"));
    assertThat(json.replace("\n", "")).doesNotContainPattern("[\\p{Cc}\\p{Cf}\\p{Zl}]");
    Value.Builder read = Value.newBuilder();
    JsonFormat.parser().merge(json, read);
    if (!command.equals("service status")) {
      assertThat(texts(read.build())).as("programs read it as it is").contains(TEXT);
    }
  }

  private static String[] with(String[] words, String format) {
    List<String> more = new ArrayList<>(List.of(words));
    more.addAll(List.of("--format", format));
    return more.toArray(String[]::new);
  }

  private static void assertVisible(String shown) {
    assertThat(shown.replace("\n", "")).doesNotContainPattern("[\\p{Cc}\\p{Cf}\\p{Zl}]").contains(SHOWN);
    assertThat(shown.lines()).noneMatch(text -> text.startsWith("forged"));
  }

  private static List<String> texts(Value value) {
    return switch (value.getKindCase()) {
      case STRING_VALUE -> List.of(value.getStringValue());
      case LIST_VALUE -> texts(value.getListValue());
      case STRUCT_VALUE -> texts(value.getStructValue());
      default -> List.of();
    };
  }

  private static List<String> texts(ListValue list) {
    return list.getValuesList().stream().flatMap(value -> texts(value).stream()).toList();
  }

  private static List<String> texts(Struct struct) {
    return struct.getFieldsMap().values().stream().flatMap(value -> texts(value).stream()).toList();
  }

  @Test
  void templatesReturnUnchangedTextsToScripts() {
    assertThat(line.shows("service", "inspect", "id", "--format", "{{.spec.annotations.name}}")).isEqualTo(TEXT + "\n");
    assertThat(line.shows("service", "ls", "--format", "{{.Name}}")).isEqualTo(TEXT + "\n");
  }

  @Test
  void templateTitlesKeepTheirColumns() {
    assertVisible(line.shows("node", "ls", "--format", "table {{.Name}}\t{{.ID}}"));
  }

  @Test
  void textsCannotSetColours() {
    line.environment.put("CLICOLOR_FORCE", "1");
    assertThat(line.shows("node", "ls")).contains(SHOWN).doesNotContain(TEXT).contains("\u001b[33mUNKNOWN\u001b[0m");
  }

  @Test
  void completionSuggestsSafeNames() {
    assertThat(line.shows("__complete", "node", "inspect", "")).isEqualTo(SHOWN + "\n");
  }
}
