/** Gives a stack the services, secrets and configs that belong to its restored data. */
package io.swarmd.stacks.restore;
