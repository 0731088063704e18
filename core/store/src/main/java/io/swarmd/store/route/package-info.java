/** The route table, which the allocator, the dispatcher and the control API all read. */
package io.swarmd.store.route;
