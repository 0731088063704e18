/** Nodes with a CSI plugin, services that use its volumes, and their invariants. */
package io.swarmd.faults.volume;
