package io.swarmd.model.resource;

import io.swarmd.api.GenericResource;
import io.swarmd.api.Node;
import io.swarmd.api.Resources;
import io.swarmd.api.TaskSpec;
import java.util.List;

/**
 * The free resources of a node. Amounts may be negative when a node lost resources while its tasks ran.
 *
 * @param nanoCpus billionths of a CPU
 * @param generic what is left of each kind, in the node's order
 */
public record Available(long nanoCpus, long memoryBytes, List<GenericResource> generic) {

  /** All resources that a node reports; none when it reports nothing. */
  public static Available of(Node node) {
    Resources described = node.getDescription().getResources();
    return new Available(described.getNanoCpus(), described.getMemoryBytes(), described.getGenericList());
  }

  /** The resources that a task reserves; limits do not count. */
  public static Resources reservedBy(TaskSpec spec) {
    return spec.getResources().getReservations();
  }

  public static boolean asksForAny(Resources asked) {
    return asked.getNanoCpus() != 0 || asked.getMemoryBytes() != 0 || asked.getGenericCount() > 0;
  }

  public boolean covers(Resources asked) {
    return asked.getNanoCpus() <= nanoCpus && asked.getMemoryBytes() <= memoryBytes
        && (asked.getGenericCount() == 0 || GenericResources.enough(generic, asked.getGenericList()));
  }

  /** The rest after a task takes these reservations and generic resources. */
  public Available minus(Resources asked, List<GenericResource> assigned) {
    return new Available(nanoCpus - asked.getNanoCpus(), memoryBytes - asked.getMemoryBytes(),
        assigned.isEmpty() ? generic : GenericResources.consume(generic, assigned));
  }

  /** The resources after such a task, without generic resources, has ended. */
  public Available plus(Resources asked) {
    return new Available(nanoCpus + asked.getNanoCpus(), memoryBytes + asked.getMemoryBytes(), generic);
  }
}
