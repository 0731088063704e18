/** Transfers images directly between nodes, without a manager. */
package io.swarmd.network.image;
