// How tasks are named and described.

import {capitalize} from './format.js';
import {index, swarm} from './state.js';

/** @import {Level, Service, SwarmNode, Task} from './types.js' */

const NOT_ENDED = new Set(['assigned', 'accepted', 'preparing', 'ready', 'starting', 'running']);

/** @type {Partial<Record<string, Level>>} */
const STATE_LEVELS = {
  running: 'ok', failed: 'critical', rejected: 'critical', pending: 'warning', unknown: 'unknown', orphaned: 'unknown',
  complete: 'idle', shutdown: 'idle', remove: 'idle',
};

/** @param {Service} service */
export function tasksOf(service) {
  return index().tasksByService.get(service.id) ?? [];
}

/** @param {SwarmNode} node */
export function tasksOn(node) {
  return (index().tasksByNode.get(node.id) ?? []).filter(task => NOT_ENDED.has(task.state));
}

/** @param {Task} task */
export function serviceOf(task) {
  return swarm.services.get(task.service ?? '');
}

/** @param {Task} task */
export function nodeOf(task) {
  return swarm.nodes.get(task.node ?? '');
}

/**
 * Returns the name that docker shows: web.3, or web.w1 for a global service.
 *
 * @param {Task} task
 */
export function taskName(task) {
  return task.name ?? `${serviceOf(task)?.name ?? task.id}.${task.slot ?? nodeOf(task)?.name ?? 0}`;
}

/**
 * @param {Task} task
 * @returns {{state: string, level: Level, reason: string}}
 */
export function taskStatus(task) {
  if (NOT_ENDED.has(task.state) && nodeOf(task)?.state === 'down') {
    return {state: 'Unknown', level: 'unknown', reason: 'its node is down'};
  }
  if (task.state === 'ready' && !task.ends) {
    return {state: 'Waiting to start', level: 'progress', reason: task.error ?? ''};
  }
  const state = task.ends && task.state === 'running' ? 'stopping' : task.state;
  const reason = task.error ?? (task.exit ? `exit code ${task.exit}` : '');
  return {state: capitalize(state), level: STATE_LEVELS[state] ?? 'progress', reason};
}

/** @param {Task} task */
export function isRunning(task) {
  return taskStatus(task).level === 'ok';
}

/**
 * Returns what a task is in a canary or blue-green update.
 *
 * @param {Task} task
 */
export function taskRole(task) {
  const service = serviceOf(task);
  if (!service || task.ends) {
    return 'Current';
  }
  if (task.set !== service.servingSet) {
    return task.set && task.set === service.nextSet ? 'Preview' : 'Previous';
  }
  const isNew = (task.version ?? 0) >= (service.trialVersion ?? 0);
  return isNew && service.canaries?.includes(String(task.slot ?? task.node)) ? 'Canary' : 'Current';
}
