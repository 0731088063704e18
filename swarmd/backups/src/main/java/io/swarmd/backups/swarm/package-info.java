/** Scheduled swarm backups. */
package io.swarmd.backups.swarm;
