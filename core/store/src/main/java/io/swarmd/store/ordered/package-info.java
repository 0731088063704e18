/**
 * Immutable ordered maps with structural sharing, used by tables and indexes. Written here because the libraries compared
 * (docs/internals/store.md) either cannot iterate over a range from a key or do not know the range's size.
 */
package io.swarmd.store.ordered;
