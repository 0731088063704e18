// The timeline, the logs, and what remains of a removed object.

import {capitalize} from '../data/format.js';
import {param} from '../data/location.js';
import {index} from '../data/state.js';
import {emptyNote} from '../parts/basics.js';
import {dropdown, tabs} from '../parts/controls.js';
import {pageWith} from '../parts/heading.js';
import {logView} from '../parts/logs.js';
import {timelineView} from '../parts/timeline.js';

export function timelinePage() {
  return pageWith('Timeline', {}, timelineView({}));
}

export function logsPage() {
  const own = index().services.filter(service => !service.foreign);
  const sources = new Set([...own.filter(service => service.stack).map(service => `stack/${service.stack}`),
    ...own.map(service => `service/${service.name}`)]);
  const source = param('source') || [...sources][0];
  if (!source) {
    return pageWith('Logs', {}, emptyNote('There are no services whose logs you may read.'));
  }
  const name = source.slice(source.indexOf('/') + 1);
  const options = [...sources.add(source)].map(one => [one, capitalize(one.replace('/', ' '))]);
  const scope = source.startsWith('stack/') ? {stack: name} : {service: name};
  return pageWith('Logs', {}, logView(scope, dropdown('source', options, source)));
}

/**
 * @param {'service' | 'stack'} kind
 * @param {string} name
 */
export function missingPage(kind, name) {
  return pageWith(name, {summary: [`There is no such ${kind}. If it was removed, its events and logs may remain.`]},
    tabs({Timeline: () => timelineView({[kind]: name}), Logs: () => logView({[kind]: name})}));
}
