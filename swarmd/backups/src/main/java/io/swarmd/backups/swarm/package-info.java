/** Has managers back the swarm up. */
package io.swarmd.backups.swarm;
