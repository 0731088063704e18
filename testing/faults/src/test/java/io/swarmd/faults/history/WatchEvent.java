package io.swarmd.faults.history;

import java.util.List;

/**
 * A watch message with the changes of one transaction.
 *
 * @param received time of arrival on the clock of the history
 * @param old the previous versions of the updated objects, as far as the message contained them
 */
public record WatchEvent(long received, long version, List<ObjectChange> changes, List<ObjectState> old) {}
