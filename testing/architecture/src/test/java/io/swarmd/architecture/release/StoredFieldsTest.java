package io.swarmd.architecture.release;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor.JavaType;
import io.swarmd.api.NetworkAttachment;
import io.swarmd.api.TaskStatus;
import io.swarmd.api.v1.AccessPolicy;
import io.swarmd.api.v1.BackupKeys;
import io.swarmd.api.v1.BackupTarget;
import io.swarmd.api.v1.DoorKeys;
import io.swarmd.api.v1.DoorSettings;
import io.swarmd.api.v1.HostCertificate;
import io.swarmd.api.v1.PrunedImages;
import io.swarmd.api.v1.RenewedLogin;
import io.swarmd.api.v1.ScheduledCommands;
import io.swarmd.api.v1.ServiceVersions;
import io.swarmd.api.v1.StatusReason;
import io.swarmd.api.v1.SwarmBackupState;
import io.swarmd.api.v1.TaskActivity;
import io.swarmd.api.v1.VolumeBackupState;
import io.swarmd.api.v1.WebhookSettings;
import io.swarmd.api.v1.WebhookState;
import io.swarmd.model.release.NewField;
import io.swarmd.model.release.NewField.MixedVersionAction;
import io.swarmd.model.release.Release;
import io.swarmd.store.Table;
import io.swarmd.testtools.Released;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Compares {@link NewField#ALL} with the fields that each release actually had. */
class StoredFieldsTest {

  private static final List<Descriptor> OBJECTS =
      Table.ALL.stream().map(table -> table.defaultInstance().getDescriptorForType()).toList();
  /** What managers store in resources and internal secrets. */
  private static final Map<Descriptor, Release> PAYLOADS = Map.ofEntries(
      Map.entry(AccessPolicy.getDescriptor(), Release.THIRD),
      Map.entry(ScheduledCommands.getDescriptor(), Release.THIRD),
      Map.entry(ServiceVersions.getDescriptor(), Release.THIRD),
      Map.entry(BackupKeys.getDescriptor(), Release.FOURTH),
      Map.entry(BackupTarget.getDescriptor(), Release.FOURTH),
      Map.entry(DoorKeys.getDescriptor(), Release.FOURTH),
      Map.entry(DoorSettings.getDescriptor(), Release.FOURTH),
      Map.entry(HostCertificate.getDescriptor(), Release.FOURTH),
      Map.entry(PrunedImages.getDescriptor(), Release.FOURTH),
      Map.entry(SwarmBackupState.getDescriptor(), Release.FOURTH),
      Map.entry(VolumeBackupState.getDescriptor(), Release.FOURTH),
      Map.entry(WebhookSettings.getDescriptor(), Release.FOURTH),
      Map.entry(WebhookState.getDescriptor(), Release.FOURTH),
      Map.entry(RenewedLogin.getDescriptor(), Release.SEVENTH));

  @Test
  void everyStoredFieldDeclaresItsFirstRelease() {
    assertThat(new Walk(NewField.ALL).wrong).as("list these in NewField, with what a leader does until then").isEmpty();
  }

  @Test
  void aFieldThatIsNotListedIsFound() {
    List<NewField> fewer = NewField.ALL.stream()
        .filter(added -> !Set.of("gave_way", "version").contains(added.field().getName())).toList();
    assertThat(new Walk(fewer).wrong).containsExactly(
        "docker.swarmkit.v1.NodeDescription.version counts from release 4",
        "docker.swarmkit.v1.Task.gave_way counts from release 3");
  }

  /** The log names top-level fields by number, and those within statuses and attachments if their values are shared. */
  @Test
  void fieldsThatCrashOlderManagersAreNeverWritten() {
    List<Descriptor> composed = List.of(TaskStatus.getDescriptor(), NetworkAttachment.getDescriptor());
    // ShapeTest checks that the log does not share these.
    List<Descriptor> plain = List.of(StatusReason.getDescriptor(), TaskActivity.getDescriptor());
    assertThat(NewField.ALL).allSatisfy(added -> {
      Descriptor owner = added.field().getContainingType();
      assertThat(added.action() != MixedVersionAction.WRITE).as("whether the gate checks %s", added.field())
          .isEqualTo(OBJECTS.contains(owner));
      assertThat(composed.contains(owner) && added.field().getJavaType() == JavaType.MESSAGE
          && !plain.contains(added.field().getMessageType()))
          .as("whether %s may be shared", added.field()).isFalse();
    });
  }

  /** Visits all storable fields. Fields nested in a new field inherit its release. */
  private static final class Walk {

    private final Map<FieldDescriptor, Release> declared;
    private final Map<String, Release> recorded = new HashMap<>();
    private final Set<List<Object>> visited = new HashSet<>();
    private final Set<String> wrong = new TreeSet<>();

    Walk(List<NewField> fields) {
      declared = fields.stream().collect(Collectors.toMap(NewField::field, NewField::since));
      Release.released().forEach(release ->
          Released.lines(release, "wire").forEach(line -> recorded.putIfAbsent(line.substring(0, line.indexOf(' ')), release)));
      OBJECTS.forEach(type -> visit(type, Release.FIRST));
      PAYLOADS.forEach(this::visit);
    }

    private void visit(Descriptor type, Release around) {
      if (!type.getFullName().startsWith("google.") && visited.add(List.of(type, around))) {
        type.getFields().forEach(field -> visit(field, around));
      }
    }

    private void visit(FieldDescriptor field, Release around) {
      Release since = later(around, declared.getOrDefault(field, Release.FIRST));
      check(field.getFullName(), since, around);
      if (field.getJavaType() == JavaType.MESSAGE) {
        visit(field.getMessageType(), since);
      } else if (field.getJavaType() == JavaType.ENUM) {
        // A new enum value cannot be declared, as the gate does not check values: it needs a new field.
        field.getEnumType().getValues()
            .forEach(value -> check(field.getEnumType().getFullName() + "." + value.getName(), since, since));
      }
    }

    private void check(String name, Release since, Release around) {
      Release first = later(around, recorded.getOrDefault(name, Release.CURRENT));
      if (!first.equals(since)) {
        wrong.add(name + " counts from release " + first.number());
      }
    }

    private static Release later(Release one, Release other) {
      return Collections.max(List.of(one, other));
    }
  }
}
