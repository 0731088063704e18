// Gives each service its own color while there are enough. Red is only for problems.

const HUES = [250, 150, 75, 300, 195, 110, 330, 225, 50, 170, 275, 130];
const RINGS = 2;
const dark = matchMedia('(prefers-color-scheme: dark)');

function hash(text) {
  let sum = 7;
  for (const letter of text) {
    sum = (sum * 31 + letter.codePointAt(0)) >>> 0;
  }
  return sum;
}

/** Assigns colors by name where possible, so that a service keeps its color. */
export function assign(services) {
  const places = new Map();
  let free = new Set();
  const ordered = [...services].sort((one, other) => (one.made ?? 0) - (other.made ?? 0) || (one.id < other.id ? -1 : 1));
  for (const service of ordered) {
    if (free.size === 0) {
      free = new Set(Array(HUES.length * RINGS).keys());
    }
    let place = hash(service.name ?? service.id) % HUES.length;
    while (!free.has(place)) {
      place = (place + 1) % (HUES.length * RINGS);
    }
    free.delete(place);
    places.set(service.id, place);
  }
  return places;
}

export function color(place) {
  if (place === undefined) {
    return dark.matches ? '#8a939e' : '#7a838e';
  }
  const second = place >= HUES.length;
  const light = dark.matches ? (second ? 0.82 : 0.7) : (second ? 0.74 : 0.56);
  return `oklch(${light} ${second ? 0.09 : 0.13} ${HUES[place % HUES.length]})`;
}

/** Calls back when the browser switches between dark and light. */
export function onScheme(action) {
  dark.addEventListener('change', action);
}
