/** Finds the homes of services and tasks in the store. */
package io.swarmd.store.data;
