/** Nodes with a CSI plugin, services that use its volumes, and what must hold of both. */
package io.swarmd.faults.volume;
