package io.swarmd.architecture.release;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor.JavaType;
import com.google.protobuf.Descriptors.GenericDescriptor;
import io.swarmd.api.NetworkAttachment;
import io.swarmd.api.TaskStatus;
import io.swarmd.api.v1.AccessPolicy;
import io.swarmd.api.v1.BackupKeys;
import io.swarmd.api.v1.BackupOperation;
import io.swarmd.api.v1.BackupPolicy;
import io.swarmd.api.v1.BackupTarget;
import io.swarmd.api.v1.DoorKeys;
import io.swarmd.api.v1.DoorSettings;
import io.swarmd.api.v1.HostCertificate;
import io.swarmd.api.v1.ImageBackupState;
import io.swarmd.api.v1.PrunedImages;
import io.swarmd.api.v1.ReleasedRoutes;
import io.swarmd.api.v1.RenewedLogin;
import io.swarmd.api.v1.RevisionContent;
import io.swarmd.api.v1.ScheduledCommands;
import io.swarmd.api.v1.ServiceVersions;
import io.swarmd.api.v1.StackHistory;
import io.swarmd.api.v1.SwarmBackupState;
import io.swarmd.api.v1.VolumeBackupState;
import io.swarmd.api.v1.WebhookSettings;
import io.swarmd.api.v1.WebhookState;
import io.swarmd.model.label.KnownLabels;
import io.swarmd.model.label.Label;
import io.swarmd.model.release.Additions;
import io.swarmd.model.release.Release;
import io.swarmd.store.Table;
import io.swarmd.testtools.Checkout;
import io.swarmd.testtools.Released;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Compares the calls, fields and labels with those of the previous release, which {@code bin/record-release} lists. */
class StoredFieldsTest {

  private static final Path ADDITIONS = Checkout.file("core/model/src/main/resources/io/swarmd/model/release/" + Additions.FILE);

  private static final List<Descriptor> OBJECTS =
      Table.ALL.stream().map(table -> table.defaultInstance().getDescriptorForType()).toList();

  /** What managers store in resources and internal secrets. */
  private static final List<Descriptor> PAYLOADS = List.of(AccessPolicy.getDescriptor(), BackupKeys.getDescriptor(),
      BackupOperation.getDescriptor(), BackupPolicy.getDescriptor(), BackupTarget.getDescriptor(),
      DoorKeys.getDescriptor(), DoorSettings.getDescriptor(),
      HostCertificate.getDescriptor(), ImageBackupState.getDescriptor(), PrunedImages.getDescriptor(),
      ReleasedRoutes.getDescriptor(), RenewedLogin.getDescriptor(), RevisionContent.getDescriptor(),
      ScheduledCommands.getDescriptor(), ServiceVersions.getDescriptor(), StackHistory.getDescriptor(),
      SwarmBackupState.getDescriptor(), VolumeBackupState.getDescriptor(), WebhookSettings.getDescriptor(),
      WebhookState.getDescriptor());

  private final List<String> previous = Released.lines(Release.PREVIOUS, "wire");
  private final List<String> today = WireLines.of(Checkout.ROOT, getClass().getClassLoader());

  StoredFieldsTest() throws IOException, ReflectiveOperationException {}

  @Test
  void theListOfAdditionsIsCurrent() throws IOException {
    Set<String> known = new HashSet<>(namesOf(previous));
    known.addAll(Released.lines(Release.PREVIOUS, "names"));
    Stream<String> labels = KnownLabels.all().stream().filter(label -> label.target() == Label.Target.SERVICE).map(Label::name);
    List<String> added = Stream.concat(namesOf(today).stream(), labels).filter(name -> !known.contains(name)).sorted().toList();
    if (Boolean.getBoolean("additions.write")) {
      Files.write(ADDITIONS, added);
    }

    assertThat(Files.readAllLines(ADDITIONS)).as("-Dadditions.write=true updates " + ADDITIONS).isEqualTo(added);
  }

  @Test
  void storedFieldsAndSwarmKitsApiAreKept() {
    Set<String> stored = reachableFrom(Stream.concat(OBJECTS.stream(), PAYLOADS.stream()).toList());

    assertThat(previous).filteredOn(line -> line.startsWith("docker.swarmkit.v1.") || stored.contains(ownerOf(nameOf(line))))
        .isNotEmpty().isSubsetOf(today);
  }

  @Test
  void noNameChangesItsNumberOrType() {
    Set<String> names = namesOf(today);

    assertThat(previous).filteredOn(line -> names.contains(nameOf(line))).isNotEmpty().isSubsetOf(today);
  }

  /** The gate does not check values, so a new one needs a new field. */
  @Test
  void objectsGetNoNewEnumValues() {
    Set<String> known = namesOf(previous);
    Set<String> knownTypes = known.stream().map(StoredFieldsTest::ownerOf).collect(Collectors.toSet());
    Set<String> types = reachableFrom(OBJECTS);

    assertThat(today).filteredOn(line -> line.matches("\\S+ = -?\\d+")).map(StoredFieldsTest::nameOf)
        .filteredOn(value -> types.contains(ownerOf(value)) && knownTypes.contains(ownerOf(value)))
        .isNotEmpty().isSubsetOf(known);
  }

  /** The log names shared values within statuses and attachments by number, and the gate checks only top-level fields. */
  @Test
  void statusesAndAttachmentsGetNoNewMessages() {
    assertThat(Stream.of(TaskStatus.getDescriptor(), NetworkAttachment.getDescriptor())
        .flatMap(type -> type.getFields().stream()))
        .filteredOn(field -> field.getJavaType() == JavaType.MESSAGE).isNotEmpty().noneMatch(Additions.CURRENT::has);
  }

  /** The full names of these messages, and of the messages and enums within them. */
  private static Set<String> reachableFrom(List<Descriptor> roots) {
    Set<GenericDescriptor> found = new HashSet<>();
    roots.forEach(root -> visit(root, found));
    return found.stream().map(GenericDescriptor::getFullName).collect(Collectors.toSet());
  }

  private static void visit(Descriptor type, Set<GenericDescriptor> found) {
    if (!found.add(type)) {
      return;
    }
    for (FieldDescriptor field : type.getFields()) {
      if (field.getJavaType() == JavaType.MESSAGE) {
        visit(field.getMessageType(), found);
      } else if (field.getJavaType() == JavaType.ENUM) {
        found.add(field.getEnumType());
      }
    }
  }

  private static Set<String> namesOf(List<String> lines) {
    return lines.stream().map(StoredFieldsTest::nameOf).collect(Collectors.toSet());
  }

  private static String nameOf(String line) {
    return line.substring(0, line.indexOf(' '));
  }

  private static String ownerOf(String name) {
    return name.substring(0, name.lastIndexOf('.'));
  }
}
