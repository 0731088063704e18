package io.swarmd.agent.docker.request;

import io.swarmd.api.ConfigReference;
import io.swarmd.api.ContainerSpec;
import io.swarmd.api.FileTarget;
import io.swarmd.api.SecretReference;
import io.swarmd.api.Task;
import io.swarmd.model.expansion.SecretVariables;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * A secret or config that is mounted as a file (dispatch sheet, 5.4).
 *
 * @param id of the secret or config
 * @param path the absolute path in the container
 * @param mode the permission bits
 */
public record TaskFile(Kind kind, String id, String path, int uid, int gid, int mode) {

  public enum Kind { SECRET, CONFIG }

  private static final String SECRETS = "/run/secrets/";
  private static final int PERMISSIONS = 0777;
  private static final Pattern NUMBER = Pattern.compile("\\d{1,9}");

  /**
   * The files of a task. References without a file target, such as configs used only by the runtime, are skipped.
   *
   * @throws IllegalArgumentException naming a file whose owner is not a number
   */
  static List<TaskFile> of(Task task) {
    ContainerSpec container = task.getSpec().getContainer();
    List<TaskFile> files = new ArrayList<>();
    for (SecretReference reference : container.getSecretsList()) {
      if (reference.hasFile() && !SecretVariables.isVariable(reference, task.getServiceAnnotations())) {
        files.add(file(Kind.SECRET, reference.getSecretId(), reference.getFile(), SECRETS));
      }
    }
    for (ConfigReference reference : container.getConfigsList()) {
      if (reference.hasFile()) {
        files.add(file(Kind.CONFIG, reference.getConfigId(), reference.getFile(), "/"));
      }
    }
    return files;
  }

  private static TaskFile file(Kind kind, String id, FileTarget target, String directory) {
    String name = target.getName();
    if (name.isEmpty()) {
      throw new IllegalArgumentException("the file of " + kind.name().toLowerCase() + " " + id + " has no name");
    }
    return new TaskFile(kind, id, name.startsWith("/") ? name : directory + name,
        number(target.getUid(), name), number(target.getGid(), name), target.getMode() & PERMISSIONS);
  }

  private static int number(String id, String file) {
    if (!id.isEmpty() && !NUMBER.matcher(id).matches()) {
      throw new IllegalArgumentException("the owner \"" + id + "\" of file " + file + " is not a number");
    }
    return id.isEmpty() ? 0 : Integer.parseInt(id);
  }
}
