/** How many tasks a service needs for its load. */
package io.swarmd.model.scaling;
