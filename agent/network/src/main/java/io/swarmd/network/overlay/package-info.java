/** The kernel state that lets the tasks of a network reach each other on any node. */
package io.swarmd.network.overlay;
