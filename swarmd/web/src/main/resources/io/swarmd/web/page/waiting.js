// Shows why tasks are pending: which nodes refuse them, and for what reason.

import {ask} from './connection.js';
import {make} from './dom.js';
import {count} from './words.js';

const MOST_NODES = 12;

function reason({reason: text, count: nodes, nodes: named}) {
  return make('li', {}, `${text}: `, ...named.slice(0, MOST_NODES).flatMap((node, at) => [at ? ', ' : '',
    make('a', {href: `#/node/${node.id}`}, node.name), node.detail ? ` (${node.detail})` : '']),
  nodes > MOST_NODES ? ` and ${count(nodes - MOST_NODES, 'more', 'more')}` : '');
}

/** Creates the text of one explanation. */
export function explanation(task) {
  return make('div', {class: 'explanation'},
    task.reasons.length ? make('ul', {}, ...task.reasons.map(reason)) : make('p', {}, task.text),
    task.hint ? make('p', {class: 'hint'}, task.hint) : undefined);
}

/** Shows the explanations for the pending tasks of a service; requests them again when the tasks' messages change. */
export function waiting() {
  const text = make('div');
  const title = make('h2');
  const element = make('section', {class: 'panel warn', hidden: true}, title, text);
  let asked = '';

  async function explain(tasks) {
    // Equal tasks have the same explanation, so one of each is enough.
    const some = [...new Map(tasks.map(task => [task.error ?? '', task])).values()].slice(0, 5);
    try {
      const reply = await ask(`api/waiting?tasks=${some.map(task => task.id).join(',')}`);
      text.replaceChildren(...reply.tasks.map(explanation));
    } catch (refused) {
      text.replaceChildren(make('p', {}, `${some[0].error ?? 'Unknown reason'} (${refused.message})`));
    }
  }

  return {
    element,
    update(tasks) {
      const waits = tasks.filter(task => !task.ends && ['new', 'pending'].includes(task.state));
      element.hidden = waits.length === 0;
      title.textContent = `Why ${count(waits.length, 'task is pending', 'tasks are pending')}`;
      const question = waits.map(task => `${task.id}${task.error ?? ''}`).join();
      if (waits.length > 0 && question !== asked) {
        explain(waits);
      }
      asked = question;
    },
  };
}
