// Problems, the most severe first. The manager finds the problems, by the same rules as for the webhook.
import {facts, tasksOn} from './facts.js';
import {fact, swarm} from './swarm.js';
import {ago, count} from './words.js';

const ORDER = ['managers', 'upgrade', 'node', 'path', 'service', 'volume', 'route', 'backup', 'record'];
const PREFIXES = {backup: 'backup of ', path: 'path between '};

function link(problem) {
  switch (problem.kind) {
    case 'node':
    case 'service':
      return `#/${problem.kind}/${problem.object}`;
    case 'path':
      return `#/node/${problem.object.split(' ')[1]}`;
    case 'record':
      return '#/';
    case 'managers':
      return `#/node/${fact('managers').unreachable?.[0]}`;
    case 'upgrade':
      return `#/node/${facts.nodes.find(node => node.name === problem.name.split(/, | and /)[0])?.id}`;
    default:
      return problem.object.startsWith('swarm ') ? '#/' : problem.kind === 'route' ? '#/routes' : '#/volumes';
  }
}

/** Adds what changes without a message from the manager. */
function text(problem) {
  if (problem.kind === 'node' && problem.grave) {
    const tasks = tasksOn(problem.object).filter(task => !task.ends).length;
    return (problem.since ? problem.text.replace('is down', `has been down for ${ago(problem.since)}`) : problem.text)
      + (tasks ? `; ${count(tasks, 'task', 'tasks')} ran there` : '');
  }
  return problem.since ? `${problem.text} (${ago(problem.since)} ago)` : problem.text;
}

/** Returns all problems: the name of the object, a text that follows it, and a link. */
export function troubles() {
  return [...swarm.problems.values()].filter(problem => (problem.from ?? 0) <= Date.now() / 1000)
    .sort((one, other) => Number(Boolean(other.grave)) - Number(Boolean(one.grave))
      || ORDER.indexOf(one.kind) - ORDER.indexOf(other.kind) || one.name.localeCompare(other.name, 'en', {numeric: true}))
    .map(problem => ({id: problem.id, grave: problem.grave, href: link(problem), text: text(problem),
      what: (PREFIXES[problem.kind] ?? '') + problem.name}));
}
