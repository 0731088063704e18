/** Managers as processes, with faults of processes, network, disks and clocks. */
package io.swarmd.faults.cluster;
