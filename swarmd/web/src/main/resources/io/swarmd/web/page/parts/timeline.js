// Usage charts with the events of the same time.

import {withParams} from '../data/api.js';
import {byteRate, byteSize, decimal, exactTime, now, perSecond} from '../data/format.js';
import {currentLocation, href, param, parseRange} from '../data/location.js';
import {eventsOf, historyOf} from '../data/queries.js';
import {html} from '../lib/lit-html.js';
import {card, loaded, when} from './basics.js';
import {chartCard} from './chart.js';
import {dropdown, rangePicker} from './controls.js';
import {objectLink} from './links.js';
import {dataTable} from './table.js';

/** @import {TimeRange} from '../data/location.js' */
/** @import {Metric, Scope, SwarmEvent, Usage, UsageHistory} from '../data/types.js' */

const MAX_EVENTS = 1000;
/** Logs open this long before and after an event. */
const CONTEXT_SECONDS = 120;
const EVENT_TYPES = [['', 'All events'], ['deploy', 'Deployments'], ['crash', 'Crashes'], ['outage', 'Outages'],
  ['scale', 'Scaling'], ['backup', 'Backups']];

/** @type {{metric: Metric, title: string, format: (value?: number) => string}[]} */
const CHARTS = [{metric: 'cpus', title: 'CPU cores', format: decimal}, {metric: 'memory', title: 'Memory', format: byteSize},
  {metric: 'requests', title: 'Requests', format: perSecond}, {metric: 'errors', title: 'Errors', format: perSecond}];

/**
 * @param {Scope} scope
 * @param {TimeRange} range
 */
export function timelineEvents(scope, range) {
  return eventsOf(scope, range, {limit: MAX_EVENTS, type: param('type')});
}

/**
 * A crash loop can fill the list, which must not hide the deployment that started it.
 *
 * @param {Scope} scope
 * @param {TimeRange} range
 */
function markedEvents(scope, range) {
  const {events = [], more = false} = timelineEvents(scope, range).data ?? {};
  const types = more && !param('type') ? ['deploy', 'outage'] : [];
  const important = types.flatMap(type => eventsOf(scope, range, {limit: MAX_EVENTS, type}).data?.events ?? []);
  return [...events.filter(event => !types.includes(event.type)), ...important];
}

/**
 * @param {Scope} scope
 * @param {TimeRange} range
 * @param {(range: string) => void} onSelect
 * @param {boolean} withRequests adds their charts if a route has had any
 */
export function usageCharts(scope, range, onSelect, withRequests) {
  const events = markedEvents(scope, range);
  return loaded(historyOf(scope, range), past => html`<div class="columns">
    ${CHARTS.slice(0, withRequests && past.requests.some(rate => rate) ? 4 : 2).map(({metric, title, format}) =>
      chartCard({title, format, at: past.at, values: past[metric], range: filled(range, past, events), events, onSelect}))}
  </div>`);
}

/**
 * Leaves out the time before anything was recorded, so that a new service does not have an almost empty chart.
 *
 * @param {TimeRange} range
 * @param {UsageHistory} past
 * @param {SwarmEvent[]} events
 */
function filled(range, past, events) {
  const first = Math.min(parseRange('15m').since, ...past.at.slice(0, 1), ...events.map(event => event.at));
  return range.until ? range : {...range, since: Math.max(range.since, first)};
}

/**
 * @param {Scope} scope
 * @param {string} range
 */
function logsHref({service, stack}, range) {
  return withParams(href('logs'), {source: service ? `service/${service}` : stack && `stack/${stack}`, range});
}

/**
 * @param {Scope} scope
 * @param {unknown} [moreCharts]
 */
export function timelineView(scope, moreCharts) {
  const range = parseRange(param('range'));
  const hasLogs = Boolean(scope.service ?? scope.stack);
  /** @param {string} selected */
  const onSelect = selected => location.assign(
    hasLogs ? logsHref(scope, selected) : withParams(`#/${currentLocation().path}`, {range: selected}));
  return html`<div class="toolbar">${rangePicker(range)}${dropdown('type', EVENT_TYPES)}
      <div class="actions"><span class="muted wide">Drag over a chart to ${hasLogs ? 'open its logs' : 'zoom in'}</span>
        <a class="button" href=${logsHref(scope, range.name)}>Logs of this range</a></div>
    </div>
    ${usageCharts(scope, range, onSelect, true)}
    ${card('Events', loaded(timelineEvents(scope, range), ({events, more}) => html`${eventTable(events)}
      ${when(more, () => html`<footer>Only the last ${events.length} events are shown. Choose a type or a range.</footer>`)}`))}
    ${moreCharts}`;
}

/** @param {SwarmEvent} event */
export function eventLine(event) {
  return html`<div class="event"><i class="dot ${event.level}"></i>
    <div><b>${objectLink(event.kind, event.name)}</b> <span>${event.text}</span></div></div>`;
}

/** @param {SwarmEvent[]} events */
export function eventTable(events) {
  return dataTable('events', events, [
    {title: 'Time', cell: event => exactTime(event.at), sort: event => event.at, style: 'muted time'},
    {title: 'Event', cell: eventLine, sort: event => event.name, style: 'text'},
    {title: 'User', cell: event => event.user, sort: event => event.user ?? '', style: 'wide muted'},
    {title: 'Details', cell: eventDetails, style: 'number'},
  ]);
}

/** @param {SwarmEvent} event */
function eventDetails({kind, name, task, at}) {
  if (task) {
    return html`<a href=${withParams(href('task', task), {service: name})}>Task</a>`;
  }
  const range = `${Math.floor(at - CONTEXT_SECONDS)}-${Math.floor(at + CONTEXT_SECONDS)}`;
  return when(kind === 'service', () => html`<a href=${logsHref({service: name}, range)}>Logs</a>`);
}

/**
 * The leader keeps network rates only briefly.
 *
 * @param {Usage} recent
 */
export function networkCharts({history: points}) {
  const common = {at: points.map(point => now() - point.ago), format: byteRate, range: parseRange('15m'), events: []};
  return when(points.some(point => point.sent !== undefined), () => html`<div class="columns">
    ${chartCard({...common, title: 'Network in, last 15 minutes', values: points.map(point => point.received ?? null)})}
    ${chartCard({...common, title: 'Network out, last 15 minutes', values: points.map(point => point.sent ?? null)})}</div>`);
}
