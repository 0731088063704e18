/**
 * Transfers images without a registry: one Engine's export is read blob by blob, and another Engine pulls it from a loopback
 * registry.
 */
package io.swarmd.images;
