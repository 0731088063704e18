/**
 * Images without a registry: what an Engine saved is read blob by blob, and another Engine pulls it from a registry on its own
 * machine.
 */
package io.swarmd.images;
