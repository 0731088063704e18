/** Times and durations in messages. */
package io.swarmd.model.time;
