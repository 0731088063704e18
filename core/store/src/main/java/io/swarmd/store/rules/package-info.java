/** The one definition of each fact about services and tasks that several parts of a manager decide by. */
package io.swarmd.store.rules;
