/** A CSI plugin for tests, which any module may use: a folder for each volume. */
package io.swarmd.csi.folders;
