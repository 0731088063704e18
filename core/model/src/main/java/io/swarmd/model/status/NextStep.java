package io.swarmd.model.status;

/** The next steps that a status can advise. A test follows each of them. */
public enum NextStep {
  // Services.
  READ_LOGS("read the logs: swarmctl service logs %s"),
  CHECK_IMAGE("check the image and the mounts: node %s cannot start the task"),
  RAISE_MEMORY_LIMIT("give it more memory: swarmctl service update %s --limit-memory SIZE"),
  CHECK_DEPENDENCY("check the service that it depends on: %s"),
  LOWER_RESERVATIONS("lower the reservations or the replicas, or add a node"),
  CHANGE_CONSTRAINTS("change the constraints, or add or activate a node that meets them"),
  MAKE_ROOM_FOR_DATA("lower the reservations on node %s, which has its data"),
  MATCH_NODE_WITH_DATA("make the constraints match node %s, which has its data"),
  ACTIVATE_NODE("activate the node that it needs: swarmctl node activate %s"),
  BRING_NODE_BACK("bring node %s back"),
  INSPECT_TASK("see the details: swarmctl task inspect %s"),
  START_SERVICE("swarmctl service start %s"),
  RESTART_SERVICE("restart it: swarmctl service update --force %s"),
  INSPECT_RUNS("see its runs: swarmctl service inspect %s"),
  RAISE_TIME_LIMIT("find out why it is slow, or raise the label %s"),

  // Updates and deploys.
  PROMOTE("test the new version, then: swarmctl service promote %s"),
  DEPLOY_FIX("deploy a version that works"),
  ROLL_BACK("undo the last update: swarmctl service rollback %s"),
  ROLL_BACK_TO("restore the last good version: swarmctl service rollback --to %s %s"),
  ROLL_BACK_STACK("deploy a version that works, or return to the last good one: swarmctl stack rollback %s"),
  AWAIT_MIGRATION("wait for it, or end it halfway and return to the last good version: swarmctl stack rollback %s"),
  CHECK_CONVERTED_DATA("the old version passed its checks, but the failed one may have converted its data: try the application, "
      + "then deploy a fix or dismiss this warning: swarmctl stack rollback %s"),
  RESTORE_CONVERTED_DATA("the failed version may have converted the data: deploy a fix, or restore the backup from before it: "
      + "swarmctl stack restore --at %2$s %1$s"),
  CONFIRM_RESTORE("the last good version runs; deploy a fix, or dismiss this warning: swarmctl stack rollback %s"),

  // Routes.
  CHECK_SERVICE("check the service: swarmctl service status %s"),
  CORRECT_ROUTE("correct the route of service %s"),
  CHECK_PORT("check which port it listens on: swarmctl service logs %s"),
  RESTART_IF_HUNG("read its logs, and restart it if it hangs: swarmctl service update --force %s"),
  LIST_ROUTE_CHECKS("see its checks: swarmctl route ls --format json"),

  // Volumes and backups.
  CHECK_PLUGIN("check the CSI plugin %s"),
  RESTORE_ELSEWHERE("bring node %s back, or restore a backup on another node"),
  RESTORE_BACKUP("if %s is lost, restore the backup of %s: swarmctl volume restore %s --target %s --node NODE"),
  CHOOSE_DATA("compare the copies in swarmctl volume ls --local, then choose one: swarmctl volume home %s %s"),
  FIND_COPIES("find its copies and backups: swarmctl volume ls"),
  RETEST_BACKUP("check the data and create a new backup, then: swarmctl backup test %s"),
  UNDO_RESTORE("restore another backup, or return to the data and services before it: swarmctl stack restore --undo %s"),
  RETRY_STACK_BACKUP("fix the cause, then: swarmctl stack backup %s"),
  RETRY_BACKUP("fix the cause, then: swarmctl volume backup %s"),
  CHECK_DESTINATION("check that the destination is reachable and has free space"),

  // Nodes.
  CHECK_MACHINE("check that %s is on, runs swarmd and can reach the managers"),
  CHECK_ENGINE("check the container engine on %s"),
  FREE_DISK_SPACE("free disk space on %s"),
  ROTATE_LOG("rotate its log: swarmctl service update %s --log-driver json-file --log-opt max-size=20m"),
  LIMIT_MEMORY("limit its memory: swarmctl service update %s --limit-memory SIZE"),
  FREE_MEMORY("free memory on %s: limit or stop what uses the most"),
  DELETE_DAMAGED_FILES("check the disk of %s, then delete damaged/ in its state directory"),
  REBOOT_NODE("reboot it: swarmctl node reboot %s"),
  STOP_CLONE("stop swarmd at %s, empty its state directory and join again"),
  SYNCHRONIZE_CLOCKS("synchronize the clocks of all nodes: timedatectl set-ntp true"),
  UPGRADE_NODES("upgrade swarmd on these nodes"),

  // Managers.
  START_MANAGER("start the manager, or demote it and promote another node"),
  ADVERTISE_ADDRESS("%s advertises %s, but its machine is at %s: restart swarmd there with --advertise-remote-api %3$s"),
  RESTORE_QUORUM("start the other managers, or run 'swarmctl status' on those that run; if they are permanently lost, "
      + "see docs/operate/recovery.md"),
  READ_MANAGER_LOG("the manager restarts by itself; if this lasts, read the log of swarmd on %s"),
  CHECK_DISK("check the disk of %s"),
  RECOVER_STORE("see docs/operate/recovery.md#corrupt-manager-data"),
  AWAIT_REPAIR("wait, and keep the other managers running"),
  CHECK_REPAIRED_DISK("unless a snapshot was restored, check the disk of %s; shown for an hour"),
  REJOIN("to rejoin, rename raft/ in its state directory and restart it; or: swarmctl node rm --force %s"),
  REPLACE_RECORD("see docs/reference/messages.md#internal-records"),

  // Networks.
  CHECK_PATHS("test it: swarmctl network check NETWORK"),
  OPEN_TUNNEL_PORT("open UDP port %s between them, also in the provider's firewall"),
  ENABLE_WIREGUARD("fix that on %s, and restart swarmd there"),
  REPLACE_ENGINE("run swarmd on %s, or use a private network: docs/services/networks.md#encryption-over-the-internet"),
  CHANGE_SUBNET("recreate the network with another subnet: docs/operate/provider-networks.md"),
  RESTORE_INTERFACE("bring that interface up, or start swarmd with another --data-path-addr"),
  RESTART_ENGINE("restart Docker on that node, and remove \"flush ruleset\" from its firewall configuration"),
  LISTEN_ON_IPV6("have the application listen on :: instead of 0.0.0.0, or give it a route"),
  MOVE_TUNNEL("publish another port, or start swarmd on the nodes with another --tunnel-port and open that between them"),
  PUBLISH_OTHER_PORT("publish another port"),
  FREE_PORT("stop that program (\"ss -lntup\" on the node lists it), or publish another port"),
  CHECK_NAME_SERVERS("check /etc/resolv.conf and the firewall on that node");

  private final String format;

  NextStep(String format) {
    this.format = format;
  }

  /** @param names those that the text mentions, in its order */
  public String text(Object... names) {
    return format.formatted(names);
  }
}
