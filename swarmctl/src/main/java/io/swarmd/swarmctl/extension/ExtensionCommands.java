package io.swarmd.swarmctl.extension;

import io.swarmd.api.Annotations;
import io.swarmd.api.CreateExtensionRequest;
import io.swarmd.api.Extension;
import io.swarmd.api.GetExtensionRequest;
import io.swarmd.api.RemoveExtensionRequest;
import io.swarmd.swarmctl.command.ArgumentRule;
import io.swarmd.swarmctl.command.Command;
import io.swarmd.swarmctl.command.Flag;
import io.swarmd.swarmctl.command.Group;
import io.swarmd.swarmctl.command.Invocation;
import io.swarmd.swarmctl.command.Output;
import io.swarmd.swarmctl.label.NewLabels;
import io.swarmd.swarmctl.text.Columns;
import io.swarmd.swarmctl.text.Pairs;
import io.swarmd.swarmctl.text.Times;
import java.util.List;

/** The commands for extensions. Managers find extensions only by id, and cannot list them. */
public final class ExtensionCommands {

  private static final Flag DESCRIPTION = Flag.text("--description", "description of the extension");

  private ExtensionCommands() {}

  public static Group group() {
    String name = "create command takes a unique name for the kind of resources";
    return Group.of("extension", "Manage extensions (custom resource kinds)", () -> List.of(
        Command.of("create", "Register a resource kind", "<name>", ArgumentRule.one(name, name),
            List.of(DESCRIPTION, NewLabels.FLAG), ExtensionCommands::create),
        Command.of("inspect", "Inspect extensions", "<extension ID>...", ArgumentRule.some("extension ID missing"),
            List.of(Output.INSPECT_FORMAT, Output.PRETTY), in -> Output.each(in, id -> inspect(in, id))),
        Command.of("remove", "Remove extensions", "<extension ID>...", ArgumentRule.some("extension ID missing"),
            List.of(), ExtensionCommands::remove).alias("rm")));
  }

  private static void create(Invocation in) {
    in.out().println(in.control().createExtension(CreateExtensionRequest.newBuilder()
        .setAnnotations(Annotations.newBuilder().setName(in.argument()).putAllLabels(NewLabels.of(in)))
        .setDescription(in.text(DESCRIPTION.name())).build()).getExtension().getId());
  }

  private static void inspect(Invocation in, String id) {
    Extension extension =
        in.control().getExtension(GetExtensionRequest.newBuilder().setExtensionId(id).build()).getExtension();
    Output.one(in, extension, () -> Columns.properties().property("ID", extension.getId())
        .property("Name", extension.getAnnotations().getName())
        .optional("Labels", Pairs.line(extension.getAnnotations().getLabelsMap()))
        .optional("Description", extension.getDescription())
        .property("Created", Times.exact(extension.getMeta().getCreatedAt())).print(in.out()));
  }

  private static void remove(Invocation in) {
    in.forEachArgument(id -> {
      in.control().removeExtension(RemoveExtensionRequest.newBuilder().setExtensionId(id).build());
      in.out().println(id);
    });
  }
}
