/** The access policy as the store has it. */
package io.swarmd.store.access;
