/** Passes the volumes of sticky slots from node to node. */
package io.swarmd.dispatcher.move;
