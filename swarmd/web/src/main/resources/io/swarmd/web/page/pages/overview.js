// The start page: problems first, then stacks, the last day and the machines.

import {withParams} from '../data/api.js';
import {connection} from '../data/connection.js';
import {plural, relativeTime} from '../data/format.js';
import {href, param, parseRange} from '../data/location.js';
import {allRoutes, routesOf, storedVolumes} from '../data/queries.js';
import {fact, index, problems, statusOf, swarm} from '../data/state.js';
import {isRunning} from '../data/tasks.js';
import {html} from '../lib/lit-html.js';
import {age, badge, card, commandLine, emptyNote, loaded, statusDot, when} from '../parts/basics.js';
import {rangePicker} from '../parts/controls.js';
import {pageWith} from '../parts/heading.js';
import {routeLink} from '../parts/links.js';
import {machineTable, worstNodesFirst} from '../parts/node-table.js';
import {lossCard, problemList} from '../parts/problems.js';
import {replicaCount, totalUsage, worstServicesFirst} from '../parts/service-table.js';
import {eventLine, timelineEvents, usageCharts} from '../parts/timeline.js';
import {routeStatus} from './routes.js';

/** @import {Level, Service, SwarmEvent} from '../data/types.js' */

/** The tile of the routes stands for it. */
const PROXY_SERVICE = 'swarmd-door';
const MAX_CARD_SERVICES = 6;
const MAX_OVERVIEW_NODES = 8;
const MAX_LOSSES = 3;
const MAX_RECENT_EVENTS = 7;

/** @returns {{state: string, level: Level}} */
function headline() {
  const open = problems();
  if (open.length) {
    return {state: plural(open.length, 'problem'), level: open[0].level};
  }
  const isChecked = connection.state === 'live' && swarm.swarm.has('status') && !fact('status').trouble && !fact('link').trouble;
  return isChecked ? {state: 'No problems', level: 'ok'} : {state: 'Unknown', level: 'unknown'};
}

/**
 * @param {string} page
 * @param {string} label
 * @param {string} value
 * @param {string} detail
 */
function tile(page, label, value, detail) {
  return html`<a class="card tile" href=${href(page)}><span>${label}</span> <b>${value}</b> <small>${detail}</small></a>`;
}

function nodesTile() {
  const {nodes} = index();
  const managers = nodes.filter(node => node.role === 'manager').length;
  const quorum = fact('managers').trouble ? 'No leader'
    : `${managers - (fact('managers').unreachable?.length ?? 0)} of ${plural(managers, 'manager')} reachable`;
  return tile('nodes', 'Nodes', `${nodes.filter(node => node.state === 'ready').length}/${nodes.length} ready`, quorum);
}

function backupsTile() {
  const volumes = storedVolumes().data?.volumes;
  const times = (volumes ?? []).flatMap(volume => volume.backup?.last ?? []);
  if (!volumes) {
    return tile('volumes', 'Backups', '–', 'Unknown');
  }
  const covered = volumes.length ? `${times.length} of ${plural(volumes.length, 'volume')} backed up` : 'No pinned volumes';
  return tile('volumes', times.length > 1 ? 'Stalest backup' : 'Last backup',
    times.length ? relativeTime(Math.min(...times)) : 'None', covered);
}

function routesTile() {
  const routes = allRoutes().data?.routes;
  const expiry = Math.min(...(routes ?? []).flatMap(route => route.expires ?? []));
  if (!routes) {
    return tile('routes', 'Routes', '–', 'Unknown');
  }
  const working = routes.filter(route => routeStatus(route).level === 'ok').length;
  return tile('routes', 'Routes', routes.length ? `${working}/${routes.length} OK` : 'None',
    expiry === Infinity ? 'No certificates' : `First certificate expiry ${relativeTime(expiry)}`);
}

/**
 * @param {string} stack empty for the services outside stacks
 * @param {Service[]} services
 */
function stackCard(stack, services) {
  const page = stack ? href('stack', stack) : href('services');
  const more = services.length - MAX_CARD_SERVICES;
  return html`<section class="card stack">
    <header><h2><a href=${page}>${stack || 'Other services'}</a></h2>
      ${stack && badge(statusOf('stack', {name: stack}))}</header>
    <ul class="rows">${worstServicesFirst(services).slice(0, MAX_CARD_SERVICES).map(service => html`<li>
      ${statusDot(statusOf('service', service))}
      <a href=${href('service', service.name)}>${stack ? service.name.replace(`${stack}_`, '') : service.name}</a>
      <span class="muted">${replicaCount(statusOf('service', service))}</span></li>`)}
      ${when(more > 0, () => html`<li><a class="muted" href=${page}>and ${more} more</a></li>`)}</ul>
    <footer><span>${routesOf(services).slice(0, 1).map(routeLink)}</span>${totalUsage(services)}</footer>
  </section>`;
}

function stackCards() {
  const {stacks, services} = index();
  if (services.length === 0) {
    return card('No services yet', html`<div class="body"><p>In a directory with a Compose file, run:</p>
      ${commandLine('swarmctl stack deploy NAME')}</div>`);
  }
  const others = services.filter(service => !service.stack && service.name !== PROXY_SERVICE);
  return html`<div class="stacks">${[...stacks].map(([stack, own]) => stackCard(stack, own))}
    ${when(others.length, () => stackCard('', others))}</div>`;
}

/**
 * Repeated events take one line.
 *
 * @param {SwarmEvent[]} events
 */
function recentEvents(events) {
  const groups = Map.groupBy(events, event => `${event.name} ${event.text}`);
  const lines = [...groups.values()].slice(0, MAX_RECENT_EVENTS).map(same => html`<li>${eventLine(same[0])}
    <span class="muted">${when(same.length > 1, () => `${same.length} times, `)}${age(same[0].at)}</span></li>`);
  return lines.length ? html`<ul class="rows">${lines}</ul>` : emptyNote('No events.');
}

export function overviewPage() {
  const range = parseRange(param('range'));
  const running = [...swarm.tasks.values()].filter(isRunning).length;
  const {services, stacks} = index();
  const openTimeline = (/** @type {string} */ selected) => location.assign(withParams(href('timeline'), {range: selected}));
  return pageWith('Overview', {status: headline(), actions: rangePicker(range)}, html`
    ${problemList(problems())}
    <div class="tiles">
      ${tile('services', 'Services', `${services.length}`, `${plural(stacks.size, 'stack')}, ${plural(running, 'task')} running`)}
      ${nodesTile()}${routesTile()}${backupsTile()}
    </div>
    ${stackCards()}
    ${usageCharts({}, range, openTimeline, false)}
    <div class="columns">
      ${card('Recent events', loaded(timelineEvents({}, range), ({events}) => recentEvents(events)),
        html`<a class="muted" href="#/timeline">Timeline</a>`)}
      ${card('Machines', machineTable(worstNodesFirst().slice(0, MAX_OVERVIEW_NODES)),
        html`<a class="muted" href="#/nodes">All nodes</a>`)}
    </div>
    ${lossCard({limit: MAX_LOSSES})}`);
}
