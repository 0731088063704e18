/** Reads and applies the stored access policy. */
package io.swarmd.store.access;
