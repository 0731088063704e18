package io.swarmd.gossip.networkdb;

import com.google.protobuf.ByteString;
import io.swarmd.gossip.Endpoint;
import io.swarmd.gossip.wire.proto.TableEvent;
import io.swarmd.loop.Environment;
import io.swarmd.model.digest.Sha256;
import java.util.Optional;
import java.util.function.BiConsumer;

/** Writes the rows of this member. */
final class OwnRows {

  private final Environment environment;
  private final NetworkView view;
  private final BiConsumer<String, RowId> changed;
  private long keys;

  /** @param changed called with the network and id of each changed row */
  OwnRows(Environment environment, NetworkView view, BiConsumer<String, RowId> changed) {
    this.environment = environment;
    this.view = view;
    this.changed = changed;
  }

  /** Writes the peer before the record, so that the address is reachable before its name resolves. */
  AnnouncedEndpoint create(String network, String id, Endpoint endpoint) {
    AnnouncedEndpoint announced = new AnnouncedEndpoint(key(network, id), endpoint, environment.monotonicNanos());
    write(network, new RowId(Records.PEERS, announced.key()), TableEvent.Type.CREATE, Records.write(endpoint.peer()));
    writeRecord(network, announced, TableEvent.Type.CREATE);
    return announced;
  }

  AnnouncedEndpoint addRecord(String network, AnnouncedEndpoint known, Endpoint wanted) {
    AnnouncedEndpoint announced = new AnnouncedEndpoint(known.key(), wanted, environment.monotonicNanos());
    writeRecord(network, announced, TableEvent.Type.CREATE);
    return announced;
  }

  AnnouncedEndpoint disable(String network, AnnouncedEndpoint known) {
    Endpoint disabled = new Endpoint(known.endpoint().peer(), known.endpoint().record().map(record -> record.disable()));
    AnnouncedEndpoint announced = new AnnouncedEndpoint(known.key(), disabled, environment.monotonicNanos());
    writeRecord(network, announced, TableEvent.Type.UPDATE);
    return announced;
  }

  void delete(String network, AnnouncedEndpoint known) {
    delete(network, new RowId(Records.ENDPOINTS, known.key()));
    delete(network, new RowId(Records.PEERS, known.key()));
  }

  private void delete(String network, RowId id) {
    Optional<Row> row = view.rows().find(network, id).filter(known -> !known.isDeleted());
    row.ifPresent(known -> {
      view.rows().put(network, known.delete(view.tableClock().next(), environment.monotonicNanos()));
      changed.accept(network, id);
    });
  }

  private void writeRecord(String network, AnnouncedEndpoint announced, TableEvent.Type change) {
    announced.endpoint().record().ifPresent(record -> write(network, new RowId(Records.ENDPOINTS, announced.key()), change,
        Records.write(record, announced.endpoint().peer().address())));
  }

  private void write(String network, RowId id, TableEvent.Type change, ByteString value) {
    view.rows().put(network, new Row(id, view.localName(), view.tableClock().next(), change, value, 0));
    changed.accept(network, id);
  }

  /** Creates a key like those of Engines. It differs between members that announce the same endpoint. */
  private String key(String network, String id) {
    return Sha256.hex(String.join("/", view.localName(), network, id, Long.toString(keys++)));
  }
}
