// Routes with their checks, certificates and traffic.

import {perSecond} from '../data/format.js';
import {matchesFilter} from '../data/location.js';
import {allRoutes} from '../data/queries.js';
import {severityRank, statusOf} from '../data/state.js';
import {html} from '../lib/lit-html.js';
import {age, badge, emptyNote, loaded, statusDot, when} from '../parts/basics.js';
import {filterBox} from '../parts/controls.js';
import {pageWith} from '../parts/heading.js';
import {objectLink, routeLink} from '../parts/links.js';
import {dataTable} from '../parts/table.js';

/** @import {Level, Route} from '../data/types.js' */

/** @type {Partial<Record<Level, string>>} */
const CHECK_RESULTS = {ok: 'passed', unknown: 'not checked'};

/** @param {Route} route */
export function routeStatus(route) {
  return statusOf('route', {name: route.target ? route.name : route.serviceName, id: route.service});
}

/** @param {Route} route */
function routeCell(route) {
  const {level, reason} = routeStatus(route);
  return html`${routeLink(route)}${[level === 'ok' ? '' : reason, ...route.warnings].map(text => html`<small>${text}</small>`)}`;
}

/** @param {Route} route */
function checksCell({checks}) {
  return html`<div class="checks">${checks.map(({name, level, detail}) =>
    html`<span title=${detail}>${statusDot({level, state: CHECK_RESULTS[level] ?? 'failed'})} ${name}</span>`)}</div>`;
}

/** @param {Route[]} routes */
function routeTable(routes) {
  const rank = (/** @type {Route} */ route) => severityRank(routeStatus(route));
  return dataTable('routes', routes.toSorted((one, other) => rank(one) - rank(other)), [
    {title: 'Route', cell: routeCell, sort: one => one.name, style: 'text'},
    {title: 'Status', cell: one => badge(routeStatus(one)), sort: rank},
    {title: 'Service', cell: one => html`${objectLink('service', one.serviceName)}<small>${one.target}</small>`,
      sort: one => one.serviceName},
    {title: 'Checks', cell: checksCell, style: 'wide'},
    {title: 'Certificate', sort: one => one.expires, style: 'wide',
      cell: one => (one.expires ? html`${one.issuer}<small>expiry ${age(one.expires)}</small>` : 'none')},
    {title: 'Requests', sort: one => one.requests, style: 'wide number',
      cell: one => html`${perSecond(one.requests)}<small>${when(one.requests, () => `${one.millis} ms`)}</small>`},
    {title: 'Errors', cell: one => perSecond(one.errors), sort: one => one.errors, style: 'wide number'},
  ]);
}

export function routesPage() {
  return pageWith('Routes', {}, html`<div class="toolbar">${filterBox('Filter routes')}</div>
    <div class="card">${loaded(allRoutes(), ({routes}) => (routes.length === 0
      ? emptyNote('No routes. Add one with the service label swarmd.route.')
      : routeTable(routes.filter(route => matchesFilter(route.name, route.serviceName)))))}</div>`);
}
