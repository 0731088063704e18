package io.swarmd.faults.cluster;

import io.swarmd.testtools.engine.Lan;
import io.swarmd.testtools.engine.Machine;
import java.util.List;
import java.util.stream.IntStream;

/** Gives each manager the network of a test machine, so that nodes on other machines can join them. */
public final class LanNetwork implements Network {

  private static final int PORT = 4242;
  private static final String RULES = "cut";

  private final Lan lan;
  private final List<Machine> machines;

  /** @param lan is closed by its owner */
  public LanNetwork(Lan lan, int managers) {
    this.lan = lan;
    this.machines = IntStream.rangeClosed(1, managers).mapToObj(number -> lan.machine("m" + number)).toList();
  }

  private String host(int manager) {
    return lan.address(machines.get(manager));
  }

  @Override
  public List<String> inside(int manager) {
    return machines.get(manager).inNetwork();
  }

  @Override
  public String address(int manager) {
    return host(manager) + ":" + PORT;
  }

  @Override
  public boolean canBeCut() {
    return true;
  }

  @Override
  public void unplug(int manager) {
    lan.unplug(machines.get(manager));
  }

  @Override
  public void plug(int manager) {
    lan.plug(machines.get(manager));
  }

  @Override
  public void drop(int manager, Way way) {
    rule(manager, way, "drop");
  }

  @Override
  public void dropBetween(int manager, int other) {
    rule(manager, Way.IN, "ip saddr " + host(other) + " drop");
    rule(manager, Way.OUT, "ip daddr " + host(other) + " drop");
  }

  private void rule(int manager, Way way, String rule) {
    String hook = way == Way.IN ? "input" : "output";
    nft(manager, "add table inet " + RULES + "; add chain inet " + RULES + " " + hook + " { type filter hook " + hook
        + " priority 0; }; add rule inet " + RULES + " " + hook + " " + rule);
  }

  @Override
  public void repair(int manager) {
    nft(manager, "delete table inet " + RULES);
  }

  private void nft(int manager, String commands) {
    machines.get(manager).run("nft", commands).orFail();
  }

  @Override
  public void close() {
    machines.forEach(Machine::close);
  }
}
