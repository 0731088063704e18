/** A CSI plugin for tests, which any module may use: a directory for each volume. */
package io.swarmd.csi.folders;
