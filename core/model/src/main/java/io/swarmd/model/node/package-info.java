/** Rules that depend on the current state of a node. */
package io.swarmd.model.node;
