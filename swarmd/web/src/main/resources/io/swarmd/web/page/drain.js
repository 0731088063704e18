// Shows the effect of draining a node before it happens.

import {ask} from './connection.js';
import {make, show} from './dom.js';
import {nodeName, taskName} from './facts.js';
import {swarm} from './swarm.js';
import {mayChangeNodes, seesAll} from './user.js';
import {count} from './words.js';
import {explanation} from './waiting.js';

const name = id => (swarm.tasks.has(id) ? taskName(swarm.tasks.get(id)) : id);

function names(ids) {
  const some = ids.slice(0, 10).map(name).join(', ');
  return ids.length > 10 ? `${some} and ${count(ids.length - 10, 'more', 'more')}` : some;
}

function moved(tasks) {
  const byNode = Map.groupBy(Object.keys(tasks), task => tasks[task]);
  return [...byNode].sort((one, other) => other[1].length - one[1].length).map(([node, ids]) =>
    make('li', {}, `${count(ids.length, 'task moves', 'tasks move')} to `, make('a', {href: `#/node/${node}`}, nodeName(node)),
      `: ${names(ids)}`));
}

function waits(tasks) {
  const alike = Map.groupBy(tasks, task => task.text);
  return [...alike.values()].map(same => make('li', {},
    make('strong', {class: 'bad'}, count(same.length, 'task would be pending', 'tasks would be pending')),
    `: ${names(same.map(task => task.task))}`, explanation(same[0])));
}

function description(preview) {
  const lines = [...waits(preview.waiting), ...moved(preview.moved),
    ...(preview.warnings ?? []).map(warning => make('li', {}, warning)),
    ...(preview.ending.length ? [make('li', {}, `${count(preview.ending.length, 'task stops', 'tasks stop')} without `
      + `a replacement: ${names(preview.ending)}`)] : [])];
  return lines.length ? make('ul', {}, ...lines) : make('p', {}, 'No tasks are running on this node.');
}

/** Creates the panel of a node. */
export function drain(nodeId) {
  const answer = make('div', {'aria-live': 'polite'});
  const buttons = make('p', {class: 'buttons'});
  let shown = '';

  function button(text, action) {
    return make('button', {type: 'button', onclick: async event => {
      event.target.disabled = true;
      try {
        await action();
      } catch (refused) {
        answer.replaceChildren(make('p', {class: 'bad'}, refused.message));
      }
      event.target.disabled = false;
    }}, text);
  }

  const become = availability => () => ask(`api/nodes/${nodeId}/availability`, {availability});

  async function preview() {
    answer.replaceChildren(description(await ask(`api/nodes/${nodeId}/drain`)));
    if (mayChangeNodes()) {
      answer.append(make('p', {class: 'buttons'}, button('Drain now', become('drain'))));
    }
  }

  return {
    element: make('section', {class: 'panel'}, buttons, answer),
    update(node) {
      const key = `${node.availability} ${mayChangeNodes()}`;
      show(this.element, seesAll());
      if (shown !== key) {
        shown = key;
        answer.replaceChildren();
        buttons.replaceChildren(...[
          node.availability !== 'drain' && seesAll() && button('Preview drain', preview),
          node.availability !== 'active' && mayChangeNodes() && button('Activate', become('active')),
        ].filter(one => one));
      }
    },
  };
}
