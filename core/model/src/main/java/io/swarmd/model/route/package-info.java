/** Host names that lead to services, and the doors that serve them (docs/reference/routes.md). */
package io.swarmd.model.route;
