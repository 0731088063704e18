/** Starts, follows and ends the evacuations of nodes. The orchestrator moves the tasks. */
package io.swarmd.leader.evacuation;
