package io.swarmd.dispatcher.write;

import io.swarmd.api.Volume;
import io.swarmd.api.VolumePublishStatus.State;
import io.swarmd.store.Table;
import io.swarmd.store.Transaction;
import java.util.Optional;

/**
 * Stores that a node has released a volume that it had to give back, or why it could not (dispatch sheet, 1.8). Unknown volumes are
 * skipped, and so are reports that come so late that the node has the volume again.
 */
public final class VolumeReports implements WriteRule<VolumeReports.Unpublished> {

  /**
   * The node that is to release the volume.
   *
   * @param failure why it could not; empty if it has
   */
  public record Unpublished(String nodeId, String failure) {}

  @Override
  public boolean write(Transaction transaction, String volumeId, Unpublished report) {
    Optional<Volume> stored = transaction.get(Table.VOLUME, volumeId);
    stored.map(volume -> noted(volume, report))
        .filter(volume -> !volume.equals(stored.get()))
        .ifPresent(volume -> transaction.update(Table.VOLUME, volume));
    return stored.isPresent();
  }

  private static Volume noted(Volume volume, Unpublished report) {
    Volume.Builder next = volume.toBuilder();
    next.getPublishStatusBuilderList().stream()
        .filter(status -> status.getNodeId().equals(report.nodeId()) && status.getState() == State.PENDING_NODE_UNPUBLISH)
        .forEach(status -> {
          status.setMessage(report.failure());
          if (report.failure().isEmpty()) {
            status.setState(State.PENDING_UNPUBLISH);
          }
        });
    return next.build();
  }
}
