// Shows log lines as they arrive.

import {withKey} from './connection.js';
import {list, make, show, write} from './dom.js';
import {state, taskName} from './facts.js';
import {ago, clock} from './words.js';

const MOST_LINES = 1000;
const MOST_TASKS = 100;
/** Escape sequences for colors and cursor movement. */
const ESCAPES = /\u001b(?:\[[0-9;?]*[ -/]*[@-~]|\][^\u0007\u001b]*(?:\u0007|\u001b\\)|[@-Z\\-_])/g;

/** Creates the log of a service, or of one of its tasks. */
export function logs(serviceId) {
  const lines = make('div', {class: 'log', role: 'log', tabindex: 0, 'aria-label': 'Log'});
  const note = make('p', {class: 'fine', role: 'status'});
  const choice = make('select', {'aria-label': 'Task', onchange: () => source && open()});
  const button = make('button', {type: 'button', 'aria-expanded': 'false', onclick: () => (source ? close() : open())},
    'Show logs');
  const box = make('div', {hidden: true}, lines, note);
  const names = new Map();
  let source;
  let unseen = [];
  let drawing = 0;

  function draw() {
    drawing = 0;
    const atEnd = lines.scrollHeight - lines.scrollTop - lines.clientHeight < 40;
    lines.append(...unseen.slice(-MOST_LINES));
    unseen = [];
    while (lines.childElementCount > MOST_LINES) {
      lines.firstChild.remove();
    }
    if (atEnd) {
      lines.scrollTop = lines.scrollHeight;
    }
  }

  function line({at, task, error, text}) {
    return make('div', {class: error ? 'error' : undefined},
      make('span', {class: 'fine'}, `${clock(at)} ${names.get(task) ?? task.slice(0, 8)} `),
      text.replace(ESCAPES, '').replace(/[\r\n]+$/, ''));
  }

  function stop() {
    source?.close();
    source = undefined;
    cancelAnimationFrame(drawing);
    drawing = 0;
    unseen = [];
  }

  function showState(isOpen) {
    show(box, isOpen);
    write(button, isOpen ? 'Hide logs' : 'Show logs');
    button.setAttribute('aria-expanded', isOpen);
  }

  function close() {
    stop();
    showState(false);
  }

  function open() {
    stop();
    lines.replaceChildren();
    showState(true);
    write(note, 'Loading…');
    source = new EventSource(withKey(choice.value ? `api/tasks/${choice.value}/logs` : `api/services/${serviceId}/logs`));
    source.addEventListener('begin', () => write(note, 'Following log output.'));
    source.addEventListener('line', event => {
      unseen.push(line(JSON.parse(event.data)));
      drawing ||= requestAnimationFrame(draw);
    });
    source.addEventListener('end', event => {
      source.close();
      write(note, `The log ended: ${JSON.parse(event.data).text}`);
    });
    source.addEventListener('error', () => {
      source?.close();
      write(note, 'The log stream was interrupted. Reopen it to continue.');
    });
  }

  return {
    element: make('section', {class: 'logs'}, make('p', {class: 'buttons'}, button, choice), box),
    close,
    /** Updates the list of current and past tasks. */
    update(tasks) {
      tasks.forEach(task => names.set(task.id, taskName(task)));
      list(choice, [{id: ''}, ...tasks.slice(0, MOST_TASKS)], task => task.id, task => make('option', {value: task.id}),
        (option, task) => write(option, task.id ? `${taskName(task)}, ${state(task)} ${ago(task.since)}` : 'All tasks'));
    },
  };
}
