/**
 * A node's identity on disk, with SwarmKit's file names, formats and modes (identity sheet, section 11), and the lock of its
 * directory. All calls do file I/O and block.
 */
package io.swarmd.identity.file;
