/** The recorded history of clients and watchers, as immutable values. */
package io.swarmd.faults.history;
