package io.swarmd.swarmctl.image;

import com.google.protobuf.Timestamp;
import io.swarmd.api.v1.ListImagesRequest;
import io.swarmd.api.v1.ListPrunedRequest;
import io.swarmd.api.v1.NodeImages;
import io.swarmd.api.v1.PruneImagesRequest;
import io.swarmd.api.v1.PruneImagesResponse;
import io.swarmd.api.v1.PrunedImage;
import io.swarmd.api.v1.StoredImage;
import io.swarmd.model.resource.Amounts;
import io.swarmd.swarmctl.command.ArgumentRule;
import io.swarmd.swarmctl.command.Command;
import io.swarmd.swarmctl.command.CommandException;
import io.swarmd.swarmctl.command.Flag;
import io.swarmd.swarmctl.command.Group;
import io.swarmd.swarmctl.command.Invocation;
import io.swarmd.swarmctl.command.Output;
import io.swarmd.swarmctl.listing.Listing;
import java.util.List;
import java.util.function.Predicate;

/** The commands for images on all nodes. */
public final class ImageCommands {

  private static final Flag NODE = Flag.text("--node", "show only the images of this node, by name or ID");
  private static final Flag FORCE = Flag.toggle("--force", "-f", "do not prompt for confirmation");
  private static final Flag DRY_RUN = Flag.toggle("--dry-run", "only show what would be removed");
  private static final int SHORT_ID = 12;

  private record Row(NodeImages node, StoredImage image) {}

  private static final Listing<Row> IMAGES =
      Listing.<Row>of(2, row -> row.image.getId(),
          row -> Output.json(row.node.toBuilder().clearImages().addImages(row.image).build()))
          .column("Node", row -> row.node.getNodeName())
          .column("Image", row -> name(row.image))
          .column("ID", row -> shortId(row.image))
          .column("Size", row -> Amounts.bytes(row.image.getSize()))
          .column("In Use", row -> row.image.getInUse() ? "yes" : "no")
          .age("Created", row -> Timestamp.newBuilder().setSeconds(row.image.getCreatedSeconds()).build())
          .wide()
          .column("Digests", row -> String.join(", ", row.image.getDigestsList()));

  private static final Listing<PrunedImage> PRUNED = Listing.<PrunedImage>of(2, row -> row.getImage().getId(), Output::json)
      .column("Node", PrunedImage::getNodeName)
      .column("Image", row -> name(row.getImage()))
      .column("ID", row -> shortId(row.getImage()))
      .column("Size", row -> Amounts.bytes(row.getImage().getSize()))
      .column("Status", row -> row.getConfirmed() ? "removed" : "not confirmed")
      .age("When", PrunedImage::getAt);

  private ImageCommands() {}

  public static Group group() {
    return Group.of("image", "Manage images on all nodes", () -> List.of(
        Command.of("ls", "List the images on each node", "", ArgumentRule.none("ls command takes no arguments"),
            IMAGES.flags(NODE), ImageCommands::list),
        Command.of("prune", "Remove images that no service or rollback needs from all nodes", "",
            ArgumentRule.none("prune command takes no arguments"), List.of(FORCE, DRY_RUN), ImageCommands::prune),
        Command.of("pruned", "List images removed automatically from nodes with nearly full disks", "",
            ArgumentRule.none("pruned command takes no arguments"), PRUNED.flags(),
            in -> PRUNED.show(in, () -> in.images().listPruned(ListPrunedRequest.getDefaultInstance()).getImagesList()))));
  }

  private static String name(StoredImage image) {
    return image.getNamesCount() == 0 ? "<none>" : String.join(", ", image.getNamesList());
  }

  private static String shortId(StoredImage image) {
    String id = image.getId().replaceFirst("^sha256:", "");
    return id.substring(0, Math.min(SHORT_ID, id.length()));
  }

  private static void list(Invocation in) {
    IMAGES.show(in, () -> {
      List<NodeImages> nodes = in.images().list(ListImagesRequest.getDefaultInstance()).getNodesList().stream()
          .filter(wanted(in)).toList();
      if (in.given(NODE.name()) && nodes.isEmpty()) {
        throw new CommandException("there is no node " + in.text(NODE.name()) + " that has images");
      }
      explainErrors(in, nodes);
      return rows(nodes);
    });
  }

  private static Predicate<NodeImages> wanted(Invocation in) {
    String node = in.text(NODE.name());
    return each -> node.isEmpty() || each.getNodeName().equals(node) || each.getNodeId().equals(node);
  }

  private static List<Row> rows(List<NodeImages> nodes) {
    return nodes.stream().flatMap(node -> node.getImagesList().stream().map(image -> new Row(node, image))).toList();
  }

  private static void explainErrors(Invocation in, List<NodeImages> nodes) {
    nodes.stream().filter(node -> !node.getError().isEmpty())
        .forEach(node -> in.err().println("Cannot list images on " + node.getNodeName() + ": " + node.getError()));
  }

  private static void prune(Invocation in) {
    boolean isDryRun = in.on(DRY_RUN.name());
    if (!isDryRun) {
      in.confirm(FORCE, "This removes all images from all nodes unless a service, its rollback version or a container uses them. "
          + "Images that are not in a registry cannot be recovered.", "nothing was removed");
    }
    PruneImagesResponse gone = in.images().prune(PruneImagesRequest.newBuilder().setDryRun(isDryRun).build());
    explainErrors(in, gone.getNodesList());
    rows(gone.getNodesList()).forEach(row -> in.out().println(row.node.getNodeName() + ": "
        + (row.image.getNamesCount() == 0 ? shortId(row.image) : name(row.image))));
    in.out().println((isDryRun ? "Would free: " : "Freed: ") + Amounts.bytes(gone.getFreed()));
  }
}
