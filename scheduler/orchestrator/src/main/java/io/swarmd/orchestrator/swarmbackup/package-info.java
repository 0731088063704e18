/** Has managers back the swarm up. */
package io.swarmd.orchestrator.swarmbackup;
