/** Reads and decodes files. */
package io.swarmd.compose.file;
