/** Looks up where the data of tasks is (docs/reference/orchestration/sticky-slots-and-volume-homes.md, section 24). */
package io.swarmd.store.home;
