// Lists of services.

import {byteSize, percent, relativeTime, total} from '../data/format.js';
import {routesOf, usage} from '../data/queries.js';
import {isProblem, severityRank, statusOf, swarm} from '../data/state.js';
import {html} from '../lib/lit-html.js';
import {badge, stacked} from './basics.js';
import {objectLink, routeLink} from './links.js';
import {dataTable} from './table.js';
import {usageColumns} from './task-table.js';

/** @import {Service, Status} from '../data/types.js' */
/** @import {Column} from './table.js' */

/** @param {Service[]} services */
export function worstServicesFirst(services) {
  const rank = (/** @type {Service} */ service) => severityRank(statusOf('service', service));
  return services.toSorted((one, other) => rank(one) - rank(other));
}

/** @param {Status} status */
export function replicaCount({running = 0, desired = 0, nextRun, object}) {
  if (nextRun) {
    return `next run ${relativeTime(nextRun)}`;
  }
  const isJob = swarm.services.get(object ?? '')?.mode.endsWith('job');
  return object ? `${running}/${desired}${isJob ? ' done' : ''}` : '–';
}

/** @param {Service[]} services */
export function totalUsage(services) {
  const uses = services.map(service => usage().services[service.id]);
  const memory = total(uses.map(use => use?.memory));
  return memory === undefined ? '' : `${percent(total(uses.map(use => use?.cpus)))} CPU, ${byteSize(memory)}`;
}

/**
 * @param {Service[]} services
 * @param {Column<Service>[]} more further columns
 */
export function serviceTable(services, more = []) {
  const status = (/** @type {Service} */ service) => statusOf('service', service);
  /** @param {Service} service */
  const nameCell = service => html`${objectLink('service', service.name)}
    <small>${isProblem(status(service)) ? status(service).reason : ''}</small>`;
  return html`<div class="card">${dataTable('services', worstServicesFirst(services), [
    {title: 'Service', cell: nameCell, sort: one => one.name, style: 'text'},
    {title: 'Status', cell: one => badge(status(one)), sort: one => severityRank(status(one))},
    {title: 'Replicas', cell: one => replicaCount(status(one)), sort: one => status(one).running, style: 'time'},
    {title: 'Image', cell: one => html`<code>${one.image}</code>`, sort: one => one.image, style: 'wide text muted'},
    {title: 'URL or port', cell: one => stacked([...routesOf([one]).map(routeLink), ...one.ports ?? []]), style: 'wide'},
    ...more, ...usageColumns(usage().services),
  ])}</div>`;
}
