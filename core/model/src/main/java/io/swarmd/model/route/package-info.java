/** Host names routed to services, and the proxies that serve them (docs/reference/routes.md). */
package io.swarmd.model.route;
