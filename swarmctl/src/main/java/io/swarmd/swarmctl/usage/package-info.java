/** Shows what services, nodes and tasks use: CPU, memory, network and disk. */
package io.swarmd.swarmctl.usage;
