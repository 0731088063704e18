/** CSI plugins: how they are called by the Container Storage Interface, and how those of a node are found. */
package io.swarmd.csi;
