/** Creates, attaches, detaches and deletes cluster volumes through CSI plugins. Runs on the leader. */
package io.swarmd.volumes;
