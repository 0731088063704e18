package io.swarmd.agent.docker.data;

import io.swarmd.agent.data.VolumeGuard;
import io.swarmd.agent.docker.data.EngineVolumes.Volume;
import io.swarmd.api.v1.IncomingMove;
import io.swarmd.api.v1.ReadVolumeRequest;
import io.swarmd.api.v1.SlotVolume;
import io.swarmd.api.v1.VolumeBegin;
import io.swarmd.api.v1.VolumeRecord;
import io.swarmd.api.v1.VolumeRecord.State;
import io.swarmd.http.Closeables;
import io.swarmd.identity.file.DurableFile;
import io.swarmd.model.data.VolumeNames;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One attempt to fetch the data of a home from its node. Any thread may cancel it. */
final class IncomingCopy {

  private static final Logger log = LoggerFactory.getLogger(IncomingCopy.class);

  private final IncomingMove request;
  private final String name;
  private final VolumeMoves moves;
  private final BooleanSupplier isAbandoned;
  private final AtomicLong bytes = new AtomicLong();
  private volatile Optional<InputStream> reading = Optional.empty();
  private volatile boolean cancelled;

  IncomingCopy(IncomingMove request, VolumeMoves moves, BooleanSupplier isAbandoned) {
    this.request = request;
    this.name = VolumeNames.local(request.getHome());
    this.moves = moves;
    this.isAbandoned = isAbandoned;
  }

  long bytes() {
    return bytes.get();
  }

  /** Returns when the whole copy is on the disk, at once if it already was. */
  void run() throws IOException {
    moves.exclusively(name, VolumeNames.isDirectory(name) ? this::copyDirectory : this::copyVolume);
  }

  private InputStream open() throws IOException {
    InputStream parts = moves.remoteVolumes()
        .read(ReadVolumeRequest.newBuilder().setHome(request.getHome()).setMoveId(request.getMoveId()).build());
    reading = Optional.of(parts);
    return parts;
  }

  private void copyDirectory() throws IOException {
    DataFiles files = DataFiles.ofHostPath(name, Map.of()).orElseThrow();
    if (moves.hostPaths().copies().isReceivedBy(files.path(), request.getMoveId())) {
      return;
    }
    try (InputStream parts = open()) {
      requireWanted();
      VolumeStream.Reader stream = new VolumeStream.Reader(parts);
      moves.hostPaths().write(files, stream.begin(), counted(stream), stream::listing);
      stamp(stream.begin());
      moves.hostPaths().markReceived(files, request.getMoveId());
      log.info("directory {} was copied from node {}: {} bytes", files.path(), stream.begin().getNodeName(), bytes);
    }
  }

  private void copyVolume() throws IOException {
    Optional<Volume> here = moves.volumes().find(name);
    Optional<VolumeRecord> known = here.flatMap(moves::recordOf);
    if (known.filter(this::isCompleteCopy).isPresent()) {
      return;
    }
    if (here.isPresent() && !here.get().isLocal() && VolumeNames.boundDirectory(here.get().options()).isEmpty()) {
      throw new IOException("on this node " + EngineVolumes.NOT_LOCAL);
    }
    if (here.isPresent() && known.isEmpty()) {
      throw new IOException("this node has other data under that name: " + removalHint());
    }
    try (InputStream parts = open()) {
      requireWanted();
      // Local data is removed only after the source node starts sending.
      VolumeStream.Reader stream = new VolumeStream.Reader(parts);
      Optional<VolumeRecord> withData = known.filter(IncomingCopy::hasData);
      if (withData.isPresent() && stream.begin().getAbsent()) {
        throw new IOException("node " + stream.begin().getNodeName() + " has lost it, and this node has an older copy: "
            + removalHint());
      }
      if (withData.isPresent() && !withData.get().getVolume().getDataId().equals(stream.begin().getDataId())) {
        throw new IOException("this node has data from before the volume was forgotten: " + removalHint());
      }
      if (known.isPresent()) {
        moves.discard(known.get());
      }
      receive(stream);
    }
  }

  /** The Engine would refuse as long as it keeps the containers of old tasks. */
  private String removalHint() {
    return "save it, then run \"swarmctl volume rm " + name + " --node NODE\" for this node";
  }

  private boolean isCompleteCopy(VolumeRecord record) {
    return record.getTaskId().equals(request.getMoveId())
        && (record.getState() == State.RECEIVED || record.getState() == State.EMPTY);
  }

  private static boolean hasData(VolumeRecord record) {
    return record.getState() == State.RECEIVED || record.getState() == State.GIVEN;
  }

  private void receive(VolumeStream.Reader stream) throws IOException {
    VolumeBegin begin = stream.begin();
    VolumeRecord partial = VolumeRecord.newBuilder().setState(State.PARTIAL).setTaskId(request.getMoveId())
        .setVolume(SlotVolume.newBuilder().setName(name).setDataId(begin.getDataId())).build();
    Map<String, String> labels = new TreeMap<>(request.getLabelsMap());
    labels.putAll(begin.getLabelsMap());
    labels.put(VolumeRecords.LABEL, request.getMoveId());
    Map<String, String> options = begin.getOptionsCount() > 0 ? begin.getOptionsMap() : request.getOptionsMap();
    Optional<DataFiles> bound = DataFiles.ofHostPath(name, options);
    moves.saveRecord(partial);
    try {
      Volume volume = bound.isEmpty() ? moves.volumes().create(name, labels) : moves.volumes().create(name, labels, options);
      if (!VolumeRecords.describes(partial, volume)) {
        throw new IOException("another volume with the same name was created during the copy");
      }
      if (bound.isPresent()) {
        moves.hostPaths().write(bound.get(), begin, counted(stream), stream::listing);
        moves.hostPaths().markReceived(bound.get(), request.getMoveId());
      } else if (!begin.getAbsent()) {
        moves.volumes().write(volume, counted(stream), stream::listing);
      }
      stamp(begin);
      moves.saveRecord(partial.toBuilder().setState(begin.getAbsent() ? State.EMPTY : State.RECEIVED).build());
      log.info("volume {} was copied from node {}: {} bytes", name, begin.getNodeName(), bytes);
    } catch (IOException | RuntimeException failure) {
      // The partial copy is useless and may have filled the disk.
      try {
        moves.discard(partial);
      } catch (IOException | RuntimeException left) {
        failure.addSuppressed(left);
      }
      throw failure;
    }
  }

  /** Writes what the sender keeps beside the files. */
  private void stamp(VolumeBegin begin) throws IOException {
    Path sent = moves.sentRecord(name);
    if (begin.hasSentFiles()) {
      Files.createDirectories(sent.getParent());
      DurableFile.write(sent, begin.getSentFiles().toByteArray(), DurableFile.PRIVATE);
    } else {
      Files.deleteIfExists(sent);
    }
    if (begin.hasStamp()) {
      moves.stamps().write(name, VolumeGuard.received(begin.getStamp()));
    }
  }

  private EngineVolumes.Chunks counted(VolumeStream.Reader stream) {
    return () -> {
      requireWanted();
      byte[] chunk = stream.next();
      bytes.addAndGet(chunk.length);
      return chunk;
    };
  }

  private void requireWanted() throws IOException {
    if (cancelled || isAbandoned.getAsBoolean()) {
      throw new IOException("the copy was cancelled");
    }
  }

  void cancel() {
    cancelled = true;
    reading.ifPresent(Closeables::closeQuietly);
  }
}
