/**
 * Allocates subnets, addresses and published ports (scheduling sheet, section 3). A control loop of the leader moves tasks from
 * NEW to PENDING once they have all their resources.
 */
package io.swarmd.allocator;
