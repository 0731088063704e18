/**
 * Images without a registry: what an Engine saved is read part by part, and another Engine pulls it from a registry on its own
 * machine.
 */
package io.swarmd.images;
