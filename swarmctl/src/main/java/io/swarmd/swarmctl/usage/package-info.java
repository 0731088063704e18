/** Shows the resource usage of services, nodes and tasks: CPU, memory, network and disk. */
package io.swarmd.swarmctl.usage;
