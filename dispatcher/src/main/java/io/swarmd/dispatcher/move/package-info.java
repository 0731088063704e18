/** Relays the volumes of sticky slots between nodes. */
package io.swarmd.dispatcher.move;
