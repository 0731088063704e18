package io.swarmd.compose.form;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.compose.Sample;
import io.swarmd.compose.UserFiles;
import io.swarmd.compose.problem.ComposeException;
import io.swarmd.compose.project.Project;
import io.swarmd.compose.project.Service;
import io.swarmd.compose.yaml.Value.Fields;
import io.swarmd.compose.yaml.YamlWriter;
import io.swarmd.testtools.Checkout;
import java.io.IOException;
import java.lang.reflect.RecordComponent;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** No attribute of a service is forgotten: the samples have it, and it changes the project. */
class EveryAttributeTest {

  /** They are gone once the project is read. */
  private static final Set<String> RESOLVED_ON_LOAD = Set.of("extends", "env_file", "label_file", "profiles");
  /** They only apply to local development. {@link Service#attributes} lists them. */
  private static final Set<String> WITHOUT_EFFECT = Set.of("attach", "develop");

  @Test
  void everyAttributeReachesTheProject() throws IOException {
    Set<String> seen = new TreeSet<>(RESOLVED_ON_LOAD);
    Set<String> effective = new TreeSet<>(WITHOUT_EFFECT);
    for (Sample sample : Sample.all()) {
      Project project = sample.read();
      project.services().forEach((name, service) -> {
        for (String attribute : service.attributes()) {
          seen.add(attribute);
          if (!effective.contains(attribute) && !isSameWithout(project, service, attribute)) {
            effective.add(attribute);
          }
        }
      });
    }
    assertThat(seen).as("attributes of the samples").containsAll(ComposeSchema.attributesOfService().keySet());
    seen.removeAll(effective);
    assertThat(seen).as("attributes without effect").isEqualTo(RESOLVED_ON_LOAD);
  }

  @Test
  void everyAttributeIsComparedWithComposeOrListedAsADifference() throws IOException {
    String compared = Files.readString(Checkout.file("testing/interop/src/test/compose/compose.yaml"));
    String page = Files.readString(Checkout.file("docs/start/compose.md"));
    List<Map<String, Schema>> all = new ArrayList<>(ComposeSchema.attributesOfObjects());
    all.addAll(List.of(ComposeSchema.attributesOfFile(), ComposeSchema.attributesOfService(),
        ((ObjectSchema) DeploySchema.schema()).attributes()));

    assertThat(all.stream().flatMap(attributes -> attributes.keySet().stream())
        .filter(name -> !Pattern.compile("(?m)(^|[ {])" + name + ":").matcher(compared).find())
        .filter(name -> !Pattern.compile("`" + name + "[`:]").matcher(page).find())).isEmpty();
  }

  private static boolean isSameWithout(Project project, Service service, String attribute) {
    Fields services = (Fields) project.source().get("services");
    Fields less = ((Fields) services.get(service.name())).without(attribute);
    String yaml = YamlWriter.write(project.source().with("services", services.with(service.name(), less)));
    try {
      return isSame(service, UserFiles.with(yaml).variable("TOKEN", "abc").read().services().get(service.name()));
    } catch (ComposeException failure) {
      return false;
    }
  }

  private static boolean isSame(Service one, Service other) {
    for (RecordComponent component : Service.class.getRecordComponents()) {
      try {
        if (!component.getName().equals("attributes")
            && !component.getAccessor().invoke(one).equals(component.getAccessor().invoke(other))) {
          return false;
        }
      } catch (ReflectiveOperationException failure) {
        throw new LinkageError("a record has no such component", failure);
      }
    }
    return true;
  }
}
