/** Commands that run once with the settings of a service. */
package io.swarmd.model.oneoff;
