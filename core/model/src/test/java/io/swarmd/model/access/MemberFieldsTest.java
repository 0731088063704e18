package io.swarmd.model.access;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import io.swarmd.model.label.KnownLabels;
import io.swarmd.model.label.Label;
import io.swarmd.testtools.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The table is complete, and the reference shows it. */
class MemberFieldsTest {

  private static final Pattern QUOTED = Pattern.compile("`([^`]+)`");

  @Test
  void everyFieldHasExactlyOneClass() {
    List<String> fields = new ArrayList<>();
    MemberFields.SPECS.forEach((path, type) -> collect(path, type, fields));

    assertThat(MemberFields.ROWS.stream().flatMap(row -> row.fields().stream().map(field -> row.path() + "." + field)))
        .as("class a new field in MemberFields and in docs/reference/teams/fields.md")
        .containsExactlyInAnyOrderElementsOf(fields);
  }

  private static void collect(String path, Descriptor type, List<String> fields) {
    for (FieldDescriptor field : type.getFields()) {
      fields.add(path + "." + field.getName());
      if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE && !field.isMapField()
          && !MemberFields.isValue(field.getMessageType())
          && MemberFields.useOf(path, field.getName()).filter(use -> use != MemberFields.Use.FORBIDDEN).isPresent()) {
        collect(path + "." + field.getName(), field.getMessageType(), fields);
      }
    }
  }

  @Test
  void everyCheckedLabelHasARule() {
    assertThat(KnownLabels.all().stream().filter(label -> label.members() == Label.MemberAccess.CHECKED).map(Label::name))
        .containsExactlyInAnyOrderElementsOf(MemberLabels.CHECKED.keySet());
  }

  @Test
  void theReferenceShowsTheTable() throws IOException {
    List<String> shown = new ArrayList<>();
    for (List<String> cells : rows("reference/teams/fields.md")) {
      for (String first : quoted(cells.getFirst())) {
        if (cells.size() == 4) {
          quoted(cells.get(1)).forEach(field ->
              shown.add(first.replaceFirst("^container", "service.task.container") + "." + field + " " + cells.get(2)));
        } else if (cells.size() == 3) {
          shown.add(first + " " + cells.get(1));
        }
      }
    }
    List<String> classed = classedLabels();
    MemberFields.ROWS.forEach(row -> row.fields().forEach(field ->
        classed.add(row.path() + "." + field + " " + row.use().name().toLowerCase(Locale.ROOT))));

    assertThat(shown).containsExactlyInAnyOrderElementsOf(classed);
  }

  private static List<String> classedLabels() {
    List<String> lines = new ArrayList<>();
    MemberLabels.CHECKED.keySet().forEach(label -> lines.add(label + " checked"));
    return lines;
  }

  /** The cells of all tables of a page. */
  private static List<List<String>> rows(String page) throws IOException {
    return Files.readAllLines(Checkout.file("docs/" + page)).stream().filter(line -> line.startsWith("| "))
        .map(line -> Stream.of(line.substring(1).split("\\|")).map(String::strip).toList()).toList();
  }

  private static List<String> quoted(String cell) {
    return QUOTED.matcher(cell).results().map(found -> found.group(1)).toList();
  }
}
