// The resources that several views use.

import {request, withParams} from './api.js';
import {resource} from './resource.js';

/** @import {TimeRange} from './location.js' */
/** @import {Resource} from './resource.js' */
/** @import {Difference, LocalVolume, Revision, Route, Scope, Service} from './types.js' */
/** @import {SwarmEvent, Usage, UsageHistory, Version} from './types.js' */

/**
 * @param {{service?: string, node?: string}} of an id adds its tasks and its last 15 minutes
 * @returns {Usage}
 */
export function usage(of = {}) {
  return resource(withParams('usage', of)).data ?? {services: {}, tasks: {}, hosts: {}, history: []};
}

/** @returns {Resource<{routes: Route[]}>} */
export function allRoutes() {
  return resource('routes');
}

/** @param {Service[]} services */
export function routesOf(services) {
  return (allRoutes().data?.routes ?? []).filter(route => services.some(service => service.id === route.service));
}

/** @returns {Resource<{volumes: LocalVolume[], missing: string[]}>} */
export function storedVolumes() {
  return resource('volumes/stored', 3);
}

/** @param {Service} service */
export function volumeNamesOf(service) {
  const mounted = (storedVolumes().data?.volumes ?? []).filter(volume => volume.services.includes(service.name));
  return [...new Set(mounted.map(volume => volume.name))];
}

/**
 * @param {Service} service
 * @returns {Resource<{versions: Version[]}>} oldest first
 */
export function versionsOf(service) {
  return resource(`services/${service.id}/versions`, 3);
}

/**
 * @param {string} stack
 * @returns {Resource<{revisions: Revision[]}>} oldest first
 */
export function revisionsOf(stack) {
  return resource(`stacks/${encodeURIComponent(stack)}/revisions`, 2);
}

/**
 * @param {string} stack
 * @param {string} from a revision
 * @param {string} to empty for the current services
 * @returns {Resource<{differences: Difference[]}>}
 */
export function differencesOf(stack, from, to) {
  return resource(withParams(`stacks/${encodeURIComponent(stack)}/diff`, {from, to}));
}

/**
 * @param {Scope} scope
 * @param {TimeRange} range
 * @param {{limit: number, type?: string}} filter
 * @returns {Resource<{events: SwarmEvent[], more: boolean}>} newest first
 */
export function eventsOf(scope, range, filter) {
  return inRange(withParams('events', {...scope, ...filter}), range, 4);
}

/**
 * @param {Scope} scope
 * @param {TimeRange} range
 * @returns {Resource<UsageHistory>}
 */
export function historyOf(scope, range) {
  return inRange(withParams('history', scope), range, 20);
}

/**
 * A range that ends now stays one resource while it moves.
 *
 * @param {string} path
 * @param {TimeRange} range
 * @param {number} refreshSeconds
 */
function inRange(path, {name, since, until}, refreshSeconds) {
  return resource(`${path} ${name}`, refreshSeconds, () => request(withParams(path, {since, until})));
}
