/** Tests whether packets pass from a task of this node to tasks of others. */
package io.swarmd.network.probe;
