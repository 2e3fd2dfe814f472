/* Words on the canvas. A label is drawn only where it hides no other label, and where no arrow runs
 * through it: `scene.taken` has the boxes, `scene.lines` the arrows. */

const FONT = 'system-ui, "Segoe UI", Roboto, "DejaVu Sans", Helvetica, Arial, sans-serif';
const PLAIN = `11px ${FONT}`, BOLD = `600 12px ${FONT}`;

/* Every frame asks for the same widths again, and measuring is slow. */
const widths = new Map();
function widthOf(g, words) {
  const key = g.font + words;
  if (!widths.has(key)) widths.set(key, g.measureText(words).width);
  return widths.get(key);
}

const fitting = (g, words, width) => width < 6 ? undefined : words.find(word => widthOf(g, word) <= width);

/* Where a line runs between two heights: [least x, greatest x], or null. */
function passage([x1, y1, x2, y2], top, bottom) {
  const from = Math.max(top, Math.min(y1, y2)), to = Math.min(bottom, Math.max(y1, y2));
  if (from > to) return null;
  const [a, b] = y1 === y2 ? [x1, x2] : [from, to].map(y => x1 + (x2 - x1) * (y - y1) / (y2 - y1));
  return [Math.min(a, b), Math.max(a, b)];
}

/* The stretches of [from, to] in which no arrow runs between two heights, from left to right. */
function clearStretches(scene, [from, top, to, bottom]) {
  const passages = scene.lines.map(line => passage(line, top, bottom)).filter(Boolean), clear = [];
  for (const [a, b] of passages.sort((one, other) => one[0] - other[0])) {
    if (a > from && from < to) clear.push([from, Math.min(a, to)]);
    from = Math.max(from, b);
  }
  return from < to ? [...clear, [from, to]] : clear;
}

function isFree(scene, box) {
  const meets = other => box[0] < other[2] && other[0] < box[2] && box[1] < other[3] && other[1] < box[3];
  const crosses = line => {
    const at = passage(line, box[1], box[3]);
    return at && at[0] < box[2] && at[1] > box[0];
  };
  return box[0] >= scene.size.left && box[2] <= scene.size.width && !scene.taken.some(meets) && !scene.lines.some(crosses);
}

/* Draws the words if their place is free, and returns their box then; `x` is their middle. */
function label(scene, words, x, y, colour) {
  const {g} = scene, half = widthOf(g, words) / 2 + 4, box = [x - half, y - 10, x + half, y + 4];
  if (!isFree(scene, box)) return null;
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

/* The same, beginning at `from` or as little to the right of it as the arrows allow, up to `to`. */
function labelFrom(scene, words, [from, to], y, colour) {
  const width = widthOf(scene.g, words) + 9;
  for (const [a, b] of clearStretches(scene, [from, y - 10, to + width, y + 4])) {
    const box = b - a >= width && label(scene, words, a + width / 2, y, colour);
    if (box) return box;
  }
  return null;
}
