/* Places text labels on the canvas for drawing.js. A label is drawn only where it covers no other label and no arrow
 * crosses it. `scene.taken` holds the occupied boxes and `scene.lines` the arrows. */

const FONT = 'system-ui, "Segoe UI", Roboto, "DejaVu Sans", Helvetica, Arial, sans-serif';
const PLAIN = `11px ${FONT}`, BOLD = `600 12px ${FONT}`;

/* Text widths are cached, because measuring is slow and every frame needs the same ones. */
const widths = new Map();
function widthOf(g, words) {
  const key = g.font + words;
  if (!widths.has(key)) widths.set(key, g.measureText(words).width);
  return widths.get(key);
}

const firstFittingText = (g, words, width) => width < 6 ? undefined : words.find(word => widthOf(g, word) <= width);

/* Returns the x range [left, right] of the part of a line that lies between the heights `top` and `bottom`. Returns
 * null if no part does. */
function lineXRangeBetween([x1, y1, x2, y2], top, bottom) {
  const from = Math.max(top, Math.min(y1, y2)), to = Math.min(bottom, Math.max(y1, y2));
  if (from > to) return null;
  const [a, b] = y1 === y2 ? [x1, x2] : [from, to].map(y => x1 + (x2 - x1) * (y - y1) / (y2 - y1));
  return [Math.min(a, b), Math.max(a, b)];
}

/* Returns the x ranges of the box that no arrow crosses, from left to right. */
function rangesFreeOfArrows(scene, [from, top, to, bottom]) {
  const passages = scene.lines.map(line => lineXRangeBetween(line, top, bottom)).filter(Boolean), clear = [];
  for (const [a, b] of passages.sort((one, other) => one[0] - other[0])) {
    if (a > from && from < to) clear.push([from, Math.min(a, to)]);
    from = Math.max(from, b);
  }
  return from < to ? [...clear, [from, to]] : clear;
}

/* Returns whether the box lies within the plot's width, overlaps no occupied box and is crossed by no arrow. */
function canPlaceLabel(scene, box) {
  const meets = other => box[0] < other[2] && other[0] < box[2] && box[1] < other[3] && other[1] < box[3];
  const crosses = line => {
    const at = lineXRangeBetween(line, box[1], box[3]);
    return at && at[0] < box[2] && at[1] > box[0];
  };
  return box[0] >= scene.size.left && box[2] <= scene.size.width && !scene.taken.some(meets) && !scene.lines.some(crosses);
}

/* Draws a label centred on `x` and returns its box, or returns null if that place is occupied. */
function drawLabel(scene, words, x, y, colour) {
  const {g} = scene, half = widthOf(g, words) / 2 + 4, box = [x - half, y - 10, x + half, y + 4];
  if (!canPlaceLabel(scene, box)) return null;
  scene.taken.push(box);
  g.textAlign = 'center';
  g.lineJoin = 'round';
  g.lineWidth = 5;
  g.strokeStyle = scene.ink.paper;
  g.strokeText(words, x, y);
  g.fillStyle = scene.ink[colour];
  g.fillText(words, x, y);
  return box;
}

/* Draws a label that starts at the leftmost free position between `from` and `to`. Returns its box, or null. */
function drawLabelInRange(scene, words, [from, to], y, colour) {
  const width = widthOf(scene.g, words) + 9;
  for (const [a, b] of rangesFreeOfArrows(scene, [from, y - 10, to + width, y + 4])) {
    const box = b - a >= width && drawLabel(scene, words, a + width / 2, y, colour);
    if (box) return box;
  }
  return null;
}
