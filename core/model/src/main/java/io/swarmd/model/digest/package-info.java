/** Checksums of texts and streams. */
package io.swarmd.model.digest;
