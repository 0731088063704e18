/** Details that a browser requests: why tasks are pending, the effect of a drain, logs and past tasks. */
package io.swarmd.web.detail;
