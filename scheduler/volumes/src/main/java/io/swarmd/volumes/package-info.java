/** Has CSI plugins make, attach, detach and delete cluster volumes. Runs on the leader. */
package io.swarmd.volumes;
