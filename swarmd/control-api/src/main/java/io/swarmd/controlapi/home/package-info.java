/** Lists local volumes, and sets their homes (docs/reference/orchestration/sticky-slots-and-volume-homes.md, 24.8 and 24.9). */
package io.swarmd.controlapi.home;
