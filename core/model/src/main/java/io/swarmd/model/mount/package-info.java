/** The mounts that managers generate for anonymous volumes (docs/reference/orchestration/generated-mounts.md). */
package io.swarmd.model.mount;
