// Data that views request while they show it. It is dropped after the first redraw that does not use it.

import {messageOf, request} from './api.js';
import {redraw} from './redraw.js';

/**
 * @template T
 * @typedef {{data?: T, error?: string}} Resource
 */

/** @type {Map<string, Resource<any> & {due: number, used: boolean}>} */
const resources = new Map();

/**
 * @param {string} key a path below api/, unless there is a loader
 * @param {number} refreshSeconds
 * @param {(previous: any) => Promise<unknown>} load
 * @returns {Resource<any>}
 */
export function resource(key, refreshSeconds = 5, load = () => request(key)) {
  const entry = resources.get(key) ?? {due: 0, used: true};
  resources.set(key, entry);
  entry.used = true;
  if (performance.now() >= entry.due) {
    entry.due = Infinity;
    // After an error, old data would look current.
    load(entry.data).then(data => ({data, error: undefined}), failure => ({data: undefined, error: messageOf(failure)}))
      .then(result => {
        Object.assign(entry, result, {due: performance.now() + 1000 * (result.error ? 5 : refreshSeconds)});
        redraw();
      });
  }
  return entry;
}

export function dropUnusedResources() {
  for (const [key, entry] of resources) {
    if (!entry.used) {
      resources.delete(key);
    }
    entry.used = false;
  }
}

export function dropAllResources() {
  resources.clear();
}

/** After a change. Requests in progress are not repeated. */
export function refreshResources() {
  for (const entry of resources.values()) {
    entry.due = entry.due === Infinity ? Infinity : 0;
  }
}
