/* Keeps the labels on the canvas legible. drawing.js paints every line, bar and mark with the functions here, which
 * record in `scene.surfaces` what lies on top at each pixel. Labels are written afterwards, and each only where a single
 * surface lies under all of it: the paper, or its own bar. */

const FONT = 'system-ui, "Segoe UI", Roboto, "DejaVu Sans", Helvetica, Arial, sans-serif';
const PLAIN = `11px ${FONT}`, BOLD = `600 12px ${FONT}`;
const ASCENT = 10, DESCENT = 3, PADDING = 3; // These give a label's box around its baseline.
const LABEL_HEIGHT = ASCENT + DESCENT;

/* The paper includes the grid and tints. Each box that fillBox paints is a further surface. */
const PAPER = 0, THIN_LANE = 1, MARK = 2, LABEL = 3;
const FIRST = 0, USUAL = 1, LAST = 2; // Labels choose their places in this order.

/* Text widths are cached, because measuring is slow and every frame needs the same ones. */
const widths = new Map();
function widthOf(g, words) {
  const key = g.font + words;
  if (!widths.has(key)) widths.set(key, g.measureText(words).width);
  return widths.get(key);
}

const labelWidth = (g, words) => Math.ceil(widthOf(g, words)) + 2 * PADDING;

/* Breaks the text between words into lines of at most `width` pixels. */
function wrapText(g, text, width) {
  const lines = [];
  for (const word of text.split(/ (?!m?s\b|%)/)) // A unit stays with its number.
    if (lines.length && widthOf(g, `${lines.at(-1)} ${word}`) <= width) lines[lines.length - 1] += ` ${word}`;
    else lines.push(word);
  return lines;
}

/* ---- shapes ---- */

function clearSurfaces(scene) {
  const columns = Math.ceil(scene.size.width), rows = Math.ceil(scene.size.height), old = scene.surfaces?.pixels;
  const pixels = old?.length === columns * rows ? old.fill(PAPER) : new Uint32Array(columns * rows);
  scene.surfaces = {pixels, columns, rows, latest: LABEL, waiting: []};
}

/* Records that the surface lies on every pixel that the box touches. */
function occupy({surfaces: {pixels, columns, rows}}, [left, top, right, bottom], surface = MARK) {
  const from = Math.max(0, Math.floor(left)), to = Math.min(columns, Math.ceil(right));
  for (let y = Math.max(0, Math.floor(top)); from < to && y < Math.min(rows, bottom); y++)
    pixels.fill(surface, y * columns + from, y * columns + to);
}

const occupyAround = (scene, x, y, radius) => occupy(scene, [x - radius, y - radius, x + radius, y + radius]);

function occupyLine(scene, [x1, y1, x2, y2], thickness) {
  const half = thickness / 2, xAt = y => x1 + (x2 - x1) * (y - y1) / (y2 - y1), [top, bottom] = y1 < y2 ? [y1, y2] : [y2, y1];
  for (let y = Math.floor(top - half); y < bottom + half; y++) {
    const a = y1 === y2 ? x1 : xAt(Math.max(top, y - half)), b = y1 === y2 ? x2 : xAt(Math.min(bottom, y + 1 + half));
    occupy(scene, [Math.min(a, b) - half, y, Math.max(a, b) + half, y + 1]);
  }
}

/* Paints an opaque box in the colour with that key in `ink`. Returns its surface, on which a label can be placed. */
function fillBox(scene, colour, [x, y, width, height], surface = ++scene.surfaces.latest) {
  const {g, ink} = scene;
  for (const layer of colour === 'shade' ? ['paper', colour] : [colour]) { // The shade is translucent.
    g.fillStyle = ink[layer];
    g.fillRect(x, y, width, height);
  }
  occupy(scene, [x, y, x + width, y + height], surface);
  return surface;
}

/* Returns the ranges [top, bottom] in which a vertical line from `top` down meets no label. */
function rangesBetweenLabels({surfaces: {pixels, columns, rows}}, x, top) {
  const CLEARANCE = 2, ranges = [], isLabel = y => x >= 0 && x < columns && pixels[y * columns + Math.floor(x)] === LABEL;
  for (let y = top; y < rows; y++) {
    if (isLabel(y - CLEARANCE) || isLabel(y + CLEARANCE)) continue;
    if (ranges.at(-1)?.[1] === y) ranges.at(-1)[1]++;
    else ranges.push([y, y + 1]);
  }
  return ranges;
}

/* ---- labels ---- */

/* Calls `write` when all shapes have been painted. */
const labelLater = (scene, write, turn = USUAL) => scene.surfaces.waiting.push({write, turn});

function writeLabels({surfaces}) {
  for (const {write} of surfaces.waiting.sort((a, b) => a.turn - b.turn)) write();
}

/* Returns the left edge nearest to `wanted`, from `first` to `last`, at which a label of this width and baseline lies
 * only on the surface `on`. Returns null if there is none. */
function nearestFreePlace({pixels, columns, rows}, on, [first, wanted, last], width, baseline) {
  const top = baseline - ASCENT, bottom = baseline + DESCENT;
  const isFree = x => {
    for (let y = top; y < bottom; y++) {
      const surface = pixels[y * columns + x];
      if (surface !== on && !(on === THIN_LANE && surface === PAPER)) return false;
    }
    return true;
  };
  let best = null;
  for (let x = first, free = 0; top >= 0 && bottom <= rows && first <= last && x < last + width; x++) {
    free = isFree(x) ? free + 1 : 0;
    if (free < width) continue;
    const left = x + 1 - width;
    if (best === null || Math.abs(left - wanted) < Math.abs(best - wanted)) best = left;
    if (left >= wanted) break;
  }
  return best;
}

/* Writes the first of `texts` that finds a place on one of the baselines `ys`. Returns its box, or null.
 *   x, align  where its box should begin ('left'), be centred or end
 *   reach     how far it may move from there
 *   within    the range of x that it must stay in
 *   on        the surface that it must lie on; a label on THIN_LANE interrupts that bar */
function placeLabel(scene, {texts, x, ys, colour, font = PLAIN, align = 'left', reach = Infinity, within = [0, Infinity], on = PAPER}) {
  const {g, ink, size, surfaces} = scene;
  g.font = font;
  for (const words of texts) {
    const width = labelWidth(g, words), wanted = Math.round(x - width * {left: 0, center: .5, right: 1}[align]);
    const first = Math.ceil(Math.max(size.left, within[0], wanted - reach));
    const last = Math.floor(Math.min(Math.min(size.width, within[1]) - width, wanted + reach));
    for (const y of ys.map(Math.round)) {
      const left = nearestFreePlace(surfaces, on, [first, wanted, last], width, y);
      if (left === null) continue;
      const box = [left, y - ASCENT, left + width, y + DESCENT];
      if (on === THIN_LANE) fillBox(scene, 'paper', [left, y - ASCENT, width, LABEL_HEIGHT]);
      occupy(scene, box, LABEL);
      Object.assign(g, {textAlign: 'left', lineJoin: 'round', lineWidth: 3, strokeStyle: ink.paper, fillStyle: ink[colour]});
      if (on === PAPER) g.strokeText(words, left + PADDING, y); // This outline hides the grid.
      g.fillText(words, left + PADDING, y);
      return box;
    }
  }
  return null;
}

/* Asks for a label (see placeLabel), which is written when all shapes have been painted. */
const addLabel = (scene, label, turn) => labelLater(scene, () => placeLabel(scene, label), turn);

/* Paints a bar of a row above the lanes, with an edge at its start if `colours.edge` is set. Its label stays within
 * `room`: inside the bar, else after it, else before it. Returns the right end of the bar and its label. */
function drawLabelledBar(scene, words, [from, y, to, bottom], room, colours) {
  scene.g.font = PLAIN;
  const EDGE = 3, THIN = 3, width = labelWidth(scene.g, words) + 2, end = Math.max(to, from + EDGE);
  const inside = from + EDGE + width <= Math.min(to, room[1]), after = end + width <= room[1], before = from - width >= room[0];
  const bar = fillBox(scene, colours.bar, [from, y, to - from, bottom - y]);
  if (colours.edge) fillBox(scene, colours.edge, [from, y, EDGE, bottom - y]);
  if (!inside && !after && !before) return end;
  const x = inside ? from + EDGE : after ? end : from - width;
  addLabel(scene, {texts: [words], x: x + 1, ys: [(y + bottom + ASCENT - DESCENT) / 2], reach: 2, on: inside ? bar : PAPER, colour: colours.words});
  return Math.max(end, x + width);
}
