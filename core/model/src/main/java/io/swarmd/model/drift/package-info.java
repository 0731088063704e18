/** Which spec a task should run, and whether it still matches (docs/reference/orchestration/services.md, 4). */
package io.swarmd.model.drift;
