// Charts of a service's or node's resource usage in the last 15 minutes.

import {make, set, show, write} from './dom.js';
import {usage} from './usage.js';
import {count, percent, rate, size, span} from './words.js';

const SVG = 'http://www.w3.org/2000/svg';
const SECONDS = 900;
const HEIGHT = 100;
/** Points come every 10 s. A line does not cross a longer time without any. */
const GAP_SECONDS = 25;
const WHY_NONE = 'Usage data comes within 20 s after a task starts or the leader changes. Stock Docker Engines send none.';

/** The least top of a scale keeps the noise of idle tasks flat. */
const CHARTS = [
  {title: 'CPU', format: percent, leastTop: 0.1, unit: 1000, lines: [['cpus', '']]},
  {title: 'Memory', format: size, leastTop: 1024 ** 2, unit: 1024, lines: [['memory', '']]},
  {title: 'Network', format: rate, leastTop: 1024, unit: 1024, lines: [['received', 'in '], ['sent', 'out ']]},
];

/** Returns a round top of the scale for the highest value: 1, 2 or 5 times a power of ten, in the value's unit. */
function scaleTop(highest, unit) {
  const whole = unit ** Math.floor(Math.log(highest) / Math.log(unit));
  return whole * [1, 2, 5, 10, 20, 50, 100, 200, 500, unit].find(step => step * whole >= highest * (1 - 1e-9));
}

/** Returns the SVG path of one metric. Each stretch begins with a line of no length, so that a lone point is a dot. */
function path(points, key, top) {
  let before;
  return points.filter(point => point[key] !== undefined).map(point => {
    const place = `${SECONDS - point.ago} ${(HEIGHT - point[key] / top * HEIGHT).toFixed(1)}`;
    const joins = before !== undefined && before - point.ago <= GAP_SECONDS;
    before = point.ago;
    return joins ? `L${place}` : `M${place}h0`;
  }).join('');
}

function shape(name, attributes) {
  const element = document.createElementNS(SVG, name);
  Object.entries(attributes).forEach(([key, value]) => element.setAttribute(key, value));
  return element;
}

function chart({title, format, leastTop, unit, lines}) {
  const values = lines.map((line, at) => make('span', {class: `line-${at}`}));
  const paths = lines.map((line, at) => shape('path', {class: `line-${at}`}));
  const ends = lines.map((line, at) => shape('path', {class: `line-${at} dot`}));
  const when = make('span', {class: 'fine'});
  const scale = make('span', {class: 'fine scale'});
  const picture = shape('svg', {viewBox: `0 0 ${SECONDS} ${HEIGHT}`, preserveAspectRatio: 'none', role: 'img'});
  picture.append(shape('path', {class: 'grid', d: [0, HEIGHT / 2, HEIGHT].map(y => `M0 ${y}H${SECONDS}`).join('')}),
    ...paths, ...ends);
  let points = [];
  let now = {};
  /** How many seconds ago the pointer points at. */
  let pointed;

  function draw() {
    const known = points.filter(point => lines.some(([key]) => point[key] !== undefined));
    const highest = Math.max(0, ...known.flatMap(point => lines.map(([key]) => point[key] ?? 0)));
    const top = scaleTop(Math.max(highest, leastTop), unit);
    const chosen = pointed === undefined ? undefined
      : known.toSorted((one, other) => Math.abs(one.ago - pointed) - Math.abs(other.ago - pointed))[0];
    lines.forEach(([key, label], at) => {
      write(values[at], label + format((chosen ?? now)[key]));
      set(paths[at], 'd', path(known, key, top));
      set(ends[at], 'd', path(chosen ? [chosen] : known.slice(-1), key, top));
    });
    write(when, chosen ? `${chosen.ago >= 60 ? `${span(chosen.ago)} ` : ''}${chosen.ago % 60} s ago` : '');
    write(scale, known.length > 0 ? format(top) : 'no earlier data');
    set(picture, 'aria-label',
      `${title} in the last 15 minutes: ${known.length > 0 ? `at most ${format(highest)}` : 'no usage data'}`);
  }

  picture.addEventListener('pointermove', event => {
    const box = picture.getBoundingClientRect();
    pointed = (box.right - event.clientX) / box.width * SECONDS;
    draw();
  });
  picture.addEventListener('pointerleave', () => {
    pointed = undefined;
    draw();
  });
  return {
    element: make('figure', {class: 'curve'}, make('figcaption', {}, make('strong', {}, title), ...values, when), scale, picture,
      make('div', {class: 'fine axis', 'aria-hidden': 'true'}, make('span', {}, '15 min ago'), make('span', {}, 'now'))),
    update(history, current) {
      points = history;
      now = current;
      draw();
    },
  };
}

function gaps(measured, running) {
  if (usage.trouble) {
    return `No usage data: ${usage.trouble}.`;
  }
  if (running === 0 && measured === 0) {
    return 'No running tasks, so no current data.';
  }
  if (measured === 0) {
    return `No usage data. ${WHY_NONE}`;
  }
  return measured < running ? `${count(running - measured, 'task has', 'tasks have')} no usage data. ${WHY_NONE}` : '';
}

export function curves() {
  const charts = CHARTS.map(chart);
  const all = make('div', {class: 'curves'}, ...charts.map(one => one.element));
  const why = make('p', {class: 'nothing'});
  return {
    element: make('section', {}, make('h2', {}, 'Usage'), all, why),
    /** Takes the current sum of the service or node, if there is one, and its tasks. */
    update(now, tasks) {
      const history = usage.history.filter(point => point.ago <= SECONDS);
      const running = tasks.filter(task => task.state === 'running' && !task.ends).length;
      charts.forEach(one => one.update(history, now ?? {}));
      show(all, history.length > 0 || Boolean(now));
      write(why, usage.isAnswered ? gaps(now?.tasks ?? 0, running) : '');
      show(why, why.textContent !== '');
    },
  };
}
