/** Looks up where the data of tasks is (orchestration sheet, section 24). */
package io.swarmd.store.home;
