// All services, and those of one stack.

import {stackRollbackButton} from '../actions/stack.js';
import {plural} from '../data/format.js';
import {matchesFilter, param, parseRange} from '../data/location.js';
import {eventsOf, revisionsOf, volumeNamesOf} from '../data/queries.js';
import {index, problems, statusOf} from '../data/state.js';
import {html} from '../lib/lit-html.js';
import {card, loaded, stacked, when} from '../parts/basics.js';
import {filterBox, segments, tabs} from '../parts/controls.js';
import {pageWith} from '../parts/heading.js';
import {objectLink} from '../parts/links.js';
import {logView} from '../parts/logs.js';
import {problemList} from '../parts/problems.js';
import {deployInProgress, revisionsTab} from '../parts/revisions.js';
import {serviceTable, totalUsage, worstServicesFirst} from '../parts/service-table.js';
import {eventTable, timelineView} from '../parts/timeline.js';
import {missingPage} from './history.js';

export function servicesPage() {
  const {services} = index();
  const byState = Map.groupBy(worstServicesFirst(services), service => statusOf('service', service).state);
  const states = [...byState].map(([state, own]) => [state, `${state} ${own.length}`]);
  const shown = param('status') ? byState.get(param('status')) ?? [] : services;
  return pageWith('Services', {}, html`
    <div class="toolbar">${filterBox('Filter services')}${segments('status', [['', `All ${services.length}`], ...states])}</div>
    ${serviceTable(shown.filter(service => matchesFilter(service.name, service.image, service.stack)))}`);
}

/** @param {string} stack */
export function stackPage(stack) {
  const services = index().stacks.get(stack);
  if (!services) {
    return missingPage('stack', stack);
  }
  const volumes = services.flatMap(volumeNamesOf);
  const own = problems().filter(problem => services.some(service => service.id === problem.object)
    || (problem.kind === 'volume' && volumes.includes(problem.name)) || (problem.kind === 'deploy' && problem.name === stack));
  const newest = revisionsOf(stack).data?.revisions.at(-1);
  const deployments = () => eventsOf({stack}, parseRange('7d'), {type: 'deploy', limit: 10});
  return pageWith(stack, {
    parent: 'Stack', status: statusOf('stack', {name: stack}),
    summary: [plural(services.length, 'service'), totalUsage(services)],
    actions: when(newest, () => stackRollbackButton(stack, '')),
  }, html`${deployInProgress(newest)}${problemList(own)}${tabs({
    Services: () => html`${serviceTable(services,
        [{title: 'Volumes', cell: one => stacked(volumeNamesOf(one).map(name => objectLink('volume', name))), style: 'wide'}])}
      ${card('Recent deployments', loaded(deployments(), ({events}) => eventTable(events)))}`,
    Logs: () => logView({stack}),
    Timeline: () => timelineView({stack}),
    Revisions: () => revisionsTab(stack),
  })}`);
}
