package io.swarmd.network.names;

import io.swarmd.network.names.rule.QueryContext;

/**
 * The client of a query, as currently known.
 *
 * @param ready whether virtual IPs work for it
 */
record QuerySource(QueryContext context, boolean ready, QueryQuota quota) {}
