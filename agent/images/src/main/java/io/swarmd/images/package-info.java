/** Transfers images without a registry: one Engine's export is read blob by blob, and another Engine loads what it lacks. */
package io.swarmd.images;
