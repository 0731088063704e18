/** Plans the mounts and homes that a deploy gives its services. */
package io.swarmd.model.data.plan;
