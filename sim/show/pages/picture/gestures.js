/* Pans and zooms the view by pointer, wheel and touch, and draws the overview of the whole run. page.js installs the
 * listeners. Turning the wheel without a modifier key scrolls the page as usual. */

/* Returns the range of axis positions, limited to the run plus a small margin on each side. A very narrow range is
 * widened. */
function clampView(scene, from, to) {
  const end = scene.scale.place(scene.run.facts.end);
  const span = Math.min(end * 1.04, Math.max(to - from, 20));
  const margin = Math.min(end * .02, span * .06), start = Math.max(-margin, Math.min(from, end + margin - span));
  return {from: start, to: start + span};
}

/* Schedules a redraw of the plot, the overview strip and the time cursor for the next frame, unless one is pending. */
function redraw(scene) {
  scene.frame ||= requestAnimationFrame(() => {
    scene.frame = 0;
    drawScene(scene);
    drawOverview(scene);
    placeCursorLine(scene);
  });
}

/* Moves the view to the given range. It animates by default, so that the user sees the direction of the move. */
function moveView(scene, from, to, glides = true) {
  const target = clampView(scene, from, to), start = scene.view, began = performance.now();
  $('out').disabled = $('whole').disabled = target.from < 0 && target.to > scene.scale.place(scene.run.facts.end);
  cancelAnimationFrame(scene.gliding);
  if (!glides || prefersReducedMotion()) {
    scene.view = target;
    return redraw(scene);
  }
  const glide = now => {
    const part = Math.min(1, Math.max(0, (now - began) / 260)), way = part * part * (3 - 2 * part);
    scene.view = {from: start.from + (target.from - start.from) * way,
      to: start.to + (target.to - start.to) * way};
    redraw(scene);
    if (part < 1) scene.gliding = requestAnimationFrame(glide);
  };
  scene.gliding = requestAnimationFrame(glide);
}

/* Multiplies the view's width by `factor` around the pixel `x`, so a factor below 1 zooms in. `glides` animates it. */
function zoom(scene, factor, x = scene.size.left + scene.size.span / 2, glides = true) {
  const {view, size} = scene;
  const place = view.from + (x - size.left) / size.span * (view.to - view.from);
  moveView(scene, place - (place - view.from) * factor, place + (view.to - place) * factor, glides);
}

/* Moves the view by the fraction `part` of its width, to the right if positive. `glides` animates the move. */
function pan(scene, part, glides = true) {
  const {from, to} = scene.view, way = (to - from) * part;
  moveView(scene, from + way, to + way, glides);
}

/* Moves the view to show this time range with a margin on each side. */
function showTimeRange(scene, from, to, glides) {
  const a = scene.scale.place(from), b = scene.scale.place(to), margin = Math.max((b - a) * .06, 10);
  moveView(scene, a - margin, b + margin, glides);
}

function centreViewOn(scene, time, glides) {
  const half = (scene.view.to - scene.view.from) / 2, place = scene.scale.place(time);
  moveView(scene, place - half, place + half, glides);
}

/* ---- hit testing ---- */

/* Returns the distance in pixels to a line. A box gets a small fixed distance if it contains the point, and otherwise
 * Infinity. A `weak` shape counts as farther away, so that other shapes are preferred. */
function distanceToShape(hit, x, y) {
  if (hit.box) {
    const [x1, y1, x2, y2] = hit.box, inside = x >= x1 && x <= x2 && y >= y1 && y <= y2;
    return inside ? (hit.weak ? 7.5 : 2) : Infinity;
  }
  const [x1, y1, x2, y2] = hit.line, length = (x2 - x1) ** 2 + (y2 - y1) ** 2 || 1;
  const part = ((x - x1) * (x2 - x1) + (y - y1) * (y2 - y1)) / length;
  const near = Math.max(0, Math.min(1, part));
  return Math.hypot(x - x1 - near * (x2 - x1), y - y1 - near * (y2 - y1)) + (hit.weak ? 2 : 0);
}

/* Returns the nearest shape that is less than 8 pixels from the point, or null. */
function shapeAtPoint(scene, x, y) {
  let best = null, least = 8;
  for (const hit of scene.hits) {
    const far = distanceToShape(hit, x, y);
    if (far >= least) continue;
    best = hit;
    least = far;
  }
  return best;
}

/* ---- pointer ---- */

/* Zooms when the wheel turns with Ctrl or Meta held, and pans when it turns with Shift held or sideways. */
function listenToWheel(scene, canvas) {
  canvas.addEventListener('wheel', event => {
    const unit = event.deltaMode ? 16 : 1, pinches = event.ctrlKey || event.metaKey;
    const across = event.shiftKey ? event.deltaY || event.deltaX : event.deltaX;
    if (pinches) {
      const speed = Math.abs(event.deltaY) < 30 ? .01 : .002;
      zoom(scene, Math.exp(event.deltaY * unit * speed), event.offsetX, false);
    } else if (event.shiftKey || Math.abs(across) > Math.abs(event.deltaY)) {
      pan(scene, across * unit / scene.size.width, false);
    } else {
      return;
    }
    event.preventDefault();
  }, {passive: false});
}

/* Pans for one pointer, and zooms for two. `before` and `after` hold the pointers' x positions. */
function panOrPinchZoom(scene, before, after) {
  if (after.length === 1) return pan(scene, (before[0] - after[0]) / scene.size.span, false);
  const was = Math.max(20, Math.abs(before[0] - before[1]));
  const is = Math.max(20, Math.abs(after[0] - after[1]));
  return zoom(scene, was / is, (after[0] + after[1]) / 2, false);
}

/* Handles dragging, pinching and clicking on the canvas. `does` holds the callbacks click(hit, x) and hover(hit, x, y),
 * where `hit` is the shape under the pointer. A double click zooms in. */
function listenToPointer(scene, canvas, does) {
  const fingers = new Map();
  let moved = 0;
  canvas.addEventListener('pointerdown', event => {
    fingers.set(event.pointerId, event.offsetX);
    moved = fingers.size > 1 ? Infinity : 0;
  });
  canvas.addEventListener('pointermove', event => {
    const {pointerId, offsetX, offsetY} = event;
    if (!fingers.has(pointerId)) return does.hover(shapeAtPoint(scene, offsetX, offsetY), offsetX, offsetY);
    const before = [...fingers.values()];
    moved += Math.abs(offsetX - fingers.get(pointerId));
    fingers.set(pointerId, offsetX);
    if (moved < 5) return undefined;
    canvas.setPointerCapture(pointerId);
    return panOrPinchZoom(scene, before, [...fingers.values()]);
  });
  const release = event => {
    if (!fingers.delete(event.pointerId) || moved >= 5 || event.type !== 'pointerup') return;
    const hit = shapeAtPoint(scene, event.offsetX, event.offsetY);
    does.click(hit, event.offsetX);
    if (event.pointerType === 'touch') does.hover(hit, event.offsetX, event.offsetY);
  };
  canvas.addEventListener('pointerup', release);
  canvas.addEventListener('pointercancel', release);
  canvas.addEventListener('pointerleave', () => does.hover(null));
  canvas.addEventListener('dblclick', event => zoom(scene, .4, event.offsetX));
}

/* ---- overview strip below the plot ---- */

/* Returns a canvas with the overview of the whole run. It is cached until the width or the colours change. */
function overviewImage(scene) {
  const {overview, run, ink, size} = scene, {facts} = run, key = `${overview.width} ${ink.paper}`;
  if (scene.wholeRun?.key === key) return scene.wholeRun.canvas;
  const canvas = overview.cloneNode(), g = canvas.getContext('2d');
  g.setTransform(overview.getContext('2d').getTransform());
  const x = time => time / facts.end * size.width, height = 36 / facts.nodes.length;
  g.fillStyle = ink.paper;
  g.fillRect(0, 0, size.width, 46);
  facts.nodes.forEach(({lane}, n) => lane.forEach(([from, look], i) => {
    const colour = COLOURS[facts.looks[look]], next = lane[i + 1];
    if (!colour) return;
    const a = x(from), b = x(next ? next[0] : facts.end);
    g.fillStyle = ink[colour];
    g.fillRect(a, 9 + scene.lanes[n + 1] * height, Math.max(.6, b - a), Math.max(1, height - 1));
  }));
  g.fillStyle = ink.bad;
  for (const {at, end} of facts.outages)
    g.fillRect(x(at), 2, Math.max(2, x(end ?? facts.end) - x(at)), 5);
  scene.wholeRun = {key, canvas};
  return canvas;
}

/* Draws the strip that shows the whole run, and highlights the part that is in view. */
function drawOverview(scene) {
  const {overview, run, ink, size} = scene, {facts} = run, g = overview.getContext('2d');
  if (!overview.width) return; /* The playground has hidden the picture. It is drawn again when it is shown. */
  const x = time => time / facts.end * size.width;
  g.drawImage(overviewImage(scene), 0, 0, size.width, 46);
  const a = x(Math.max(0, scene.from)), b = x(Math.min(facts.end, scene.to));
  g.fillStyle = ink.link;
  g.globalAlpha = .2;
  g.fillRect(a, 0, Math.max(3, b - a), 46);
  g.globalAlpha = 1;
  g.fillRect(a, 0, 2, 46);
  g.fillRect(Math.max(a + 2, b - 2), 0, 2, 46);
}

/* Lets the user click or drag on the overview strip, a miniature of the whole run, to move the time cursor and the view
 * there. */
function listenToOverviewStrip(scene) {
  const go = event => {
    if (event.type === 'pointermove' && !event.buttons) return;
    pause(scene);
    setCursor(scene, event.offsetX / scene.size.width * scene.run.facts.end);
    centreViewOn(scene, scene.cursor, false);
  };
  scene.overview.addEventListener('pointerdown', go);
  scene.overview.addEventListener('pointermove', go);
  scene.overview.addEventListener('pointerup', () => putCursorInUrl(scene));
}
