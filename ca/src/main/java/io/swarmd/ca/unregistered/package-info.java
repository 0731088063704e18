/** Removal of nodes that were admitted and never registered. */
package io.swarmd.ca.unregistered;
