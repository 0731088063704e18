/** Stores revisions, and writes their services. */
package io.swarmd.stacks.revision;
