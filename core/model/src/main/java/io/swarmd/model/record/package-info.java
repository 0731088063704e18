/** The encoding of internal records (docs/internals/store.md, "Internal records"). */
package io.swarmd.model.record;
