/** Runs doors while the swarm has routes (routes sheet, 2). */
package io.swarmd.orchestrator.door;
