/**
 * Finds violations in a recorded history. Has no side effects.
 *
 * <p>The order of all events is that of the store's versions. The committed changes are taken from the watchers' messages. Each
 * answer is compared with them, and with what clients knew when they made the call.
 */
package io.swarmd.faults.check;
