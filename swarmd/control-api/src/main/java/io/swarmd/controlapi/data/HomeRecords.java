package io.swarmd.controlapi.data;

import io.swarmd.api.Node;
import io.swarmd.api.Resource;
import io.swarmd.api.v1.CreateHomesRequest;
import io.swarmd.api.v1.CreateHomesResponse;
import io.swarmd.api.v1.HomeGroup;
import io.swarmd.controlapi.node.Nodes;
import io.swarmd.model.data.Home;
import io.swarmd.store.Records;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Transaction;
import io.swarmd.store.data.HomeChoice;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Reads and writes the stored homes of volumes. */
public final class HomeRecords {

  private HomeRecords() {}

  static Optional<Home> read(StoreView view, String name) {
    return Records.get(view, Table.RESOURCE, Home.id(name)).flatMap(Home::of);
  }

  static void put(Transaction tx, Home home) {
    Optional<Resource> stored = tx.get(Table.RESOURCE, home.id());
    if (stored.filter(home.resource(stored)::equals).isEmpty()) {
      Records.put(tx, Table.RESOURCE, home.resource(stored));
    }
  }

  /**
   * Chooses the nodes, and returns the transaction that creates the homes.
   *
   * @param snapshot unfiltered, as the load of a node includes the tasks that the caller does not see
   */
  public static Function<Transaction, CreateHomesResponse> creation(CreateHomesRequest request, StoreView snapshot) {
    HomeChoice choice = new HomeChoice(snapshot);
    List<String> chosen = request.getGroupsList().stream().map(group -> choose(group, choice)).toList();
    return tx -> {
      CreateHomesResponse.Builder response = CreateHomesResponse.newBuilder();
      for (int at = 0; at < chosen.size(); at++) {
        create(tx, request.getGroups(at), chosen.get(at), response);
      }
      return response.build();
    };
  }

  /** Empty lets the first task decide. */
  private static String choose(HomeGroup group, HomeChoice choice) {
    return !group.getNodeId().isEmpty() ? group.getNodeId()
        : choice.of(group.getUsersList(), node -> group.getPreferredNodeIdsList().contains(node.getId()))
            .or(() -> choice.of(group.getUsersList(), _ -> group.getUsersCount() > 1)).map(Node::getId).orElse("");
  }

  /** A home that was assigned a node since the caller read it determines its group's node. */
  private static void create(Transaction tx, HomeGroup group, String chosen, CreateHomesResponse.Builder response) {
    List<Home> homes = group.getNamesList().stream().distinct()
        .map(name -> read(tx, name).orElse(Home.undecided(name).withToCreate(group.getToCreateList().contains(name))))
        .toList();
    Optional<Home> decided = homes.stream().filter(home -> !home.isForgotten()).findFirst();
    for (Home home : homes) {
      Home placed = !home.isForgotten() ? home : decided.map(other -> home.on(other.nodeId(), other.nodeName()))
          .orElseGet(() -> chosen.isEmpty() ? home : home.on(Nodes.find(tx, chosen)));
      put(tx, placed);
      response.putNodes(home.name(), placed.nodeName());
    }
  }
}
