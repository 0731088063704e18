/** Whether a service has reached its requested state. Deploys on managers and waiting clients use the same rule. */
package io.swarmd.model.progress;
