/**
 * Transfers images between nodes (dispatch sheet, section 13). The leader chooses the source for each node; any manager can relay
 * the data.
 */
package io.swarmd.dispatcher.image;
