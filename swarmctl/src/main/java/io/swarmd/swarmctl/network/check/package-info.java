/** The command that tests the paths between the nodes of a network. */
package io.swarmd.swarmctl.network.check;
