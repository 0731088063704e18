/** Settings of containers that Docker's services lack, set by labels of the service (docs/reference/labels.md). */
package io.swarmd.model.container;
