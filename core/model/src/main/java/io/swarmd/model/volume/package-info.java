/** Cluster volumes. */
package io.swarmd.model.volume;
