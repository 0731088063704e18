/** Lists local volumes, and sets their homes (orchestration sheet, 24.8 and 24.9). */
package io.swarmd.controlapi.home;
