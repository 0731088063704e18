/** Host names that lead to services, and the doors that serve them (routes sheet). */
package io.swarmd.model.route;
