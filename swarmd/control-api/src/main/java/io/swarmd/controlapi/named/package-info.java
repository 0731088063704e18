/** Common code for objects with unique names. */
package io.swarmd.controlapi.named;
