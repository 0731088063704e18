/** Pure rules for task output, shared by the components that forward it. */
package io.swarmd.model.log;
