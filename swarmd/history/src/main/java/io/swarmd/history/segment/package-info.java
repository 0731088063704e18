/** Append-only files with one writer each, which managers copy from each other. */
package io.swarmd.history.segment;
