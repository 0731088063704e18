/**
 * Transfers images between nodes (docs/reference/dispatch/images.md, section 13). The leader chooses the source for each node;
 * any manager can relay the data.
 */
package io.swarmd.dispatcher.image;
