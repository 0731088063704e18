/** Finds a node's CSI plugins and calls them through the Container Storage Interface. */
package io.swarmd.csi;
