/* Plays, pauses and steps through the run by moving the time cursor; page.js calls listenToPlayer. Playback speeds up
 * while nothing happens, so that the user can follow single messages without waiting long for timeouts. */

/* At speed 1, playing `scale.usual` (1.5 times the median message delay) takes DELAY_MS. If the user prefers reduced
 * motion, each event is shown for STILL_MS instead. */
const DELAY_MS = 450, STILL_MS = 1000;

const prefersReducedMotion = () => matchMedia('(prefers-reduced-motion: reduce)').matches;

const CURSOR_TOP = 14; // page.css has the same.

/* Moves the vertical line that marks the time cursor, or hides the line if it is out of view. The line has a gap at
 * each label. */
function placeCursorLine(scene) {
  const x = timeToX(scene, scene.cursor), {style} = $('cursor');
  style.display = x < scene.size.left || x > scene.size.width ? 'none' : '';
  style.transform = `translateX(${x}px)`;
  $('cursor-line').replaceChildren(...(scene.surfaces ? rangesBetweenLabels(scene, x, CURSOR_TOP) : []).map(([from, to]) => {
    const part = element('i');
    Object.assign(part.style, {top: `${from - CURSOR_TOP}px`, height: `${to - from}px`});
    return part;
  }));
}

/* Shows the time cursor's time, the latest event at or before it, and how long ago that event was. */
function showCurrentEvent({run, events, cursor}) {
  const [at, ...records] = lastAtOrBefore(events, cursor) ?? [];
  const MOST = 2, all = [...new Set(records.map(i => run.facts.sentences[run.records.sentence[i]]))];
  const words = all.slice(0, MOST).join('; ').replace(/^(the|no|an?) /, word => word[0].toUpperCase() + word.slice(1)) +
    (all.length > MOST ? `; and ${all.length - MOST} more` : '');
  setText($('now'), words ? `${words}${words.endsWith('.') ? '' : '.'}` : 'Nothing has happened yet.');
  setText($('ago'), words && cursor > at ? `${formatDuration(cursor - at)} ago` : '');
  setText($('clock'), formatClock(cursor));
}

/* Moves the time cursor and shows the cluster's state at that time. `blur` is the simulated time between two animation
 * frames. If `blur` exceeds 1.5 times the median message delay, messages are hidden, because they would only flicker.
 * Also closes the "What if?" panel. */
function setCursor(scene, time, blur = 0) {
  scene.cursor = Math.round(Math.max(0, Math.min(time, scene.run.facts.end)));
  const cluster = clusterAt(scene.run, scene.cursor);
  if (blur > scene.scale.usual) cluster.messages = [];
  $('back').disabled = scene.cursor <= 0;
  $('forth').disabled = scene.cursor >= scene.run.facts.end;
  closeWhatIf(scene);
  showCluster(scene, cluster);
  showCurrentEvent(scene);
  placeCursorLine(scene);
}

/* Scrolls the view by almost its whole width when the time cursor is about to leave it. */
function keepCursorInView(scene) {
  const {view} = scene, span = view.to - view.from, place = scene.scale.place(scene.cursor);
  if (place < view.from) moveView(scene, place - span * .8, place + span * .2, false);
  else if (place > view.to - span * .02) moveView(scene, place - span * .1, place + span * .9, false);
}

function putCursorInUrl(scene) {
  setUrlFragment(`at=${formatExactTime(scene.cursor)}`);
}

/* Returns the time of the next event (`way` is 1) or the previous one (-1), or undefined if there is none. */
function adjacentEventTime({events, cursor}, way) {
  return events[way > 0 ? firstIndexWhere(events, ([at]) => at > cursor) : firstIndexWhere(events, ([at]) => at >= cursor) - 1]?.[0];
}

function updatePlayButton(scene) {
  $('play').textContent = scene.playing ? 'Pause' : 'Play';
  $('now').setAttribute('aria-live', scene.playing ? 'off' : 'polite');
}

function pause(scene) {
  if (!scene.playing) return;
  cancelAnimationFrame(scene.playing);
  scene.playing = 0;
  updatePlayButton(scene);
  setCursor(scene, scene.cursor);
  putCursorInUrl(scene);
}

/* Pauses playback, moves the time cursor to `time`, and puts that time into the URL. */
function seek(scene, time) {
  pause(scene);
  setCursor(scene, time);
  putCursorInUrl(scene);
}

/* Moves the time cursor to the next event (`way` is 1) or the previous one (-1), or else to the run's end or start. */
function stepToEvent(scene, way) {
  seek(scene, adjacentEventTime(scene, way) ?? (way > 0 ? scene.run.facts.end : 0));
  keepCursorInView(scene);
}

/* Starts playback at the time cursor, or from the beginning if the run is over. If the user prefers reduced motion,
 * playback jumps from event to event. */
function play(scene) {
  if (scene.playing) return;
  setCursor(scene, scene.cursor < scene.run.facts.end ? scene.cursor : 0);
  let before = performance.now(), waited = 0, time = scene.cursor;
  const frame = now => {
    const {scale, run: {facts}} = scene;
    const passed = Math.max(0, Math.min(now - before, 100)) * $('speed').value, from = time;
    before = now;
    waited += passed;
    if (!prefersReducedMotion()) {
      time = scale.unpaced(scale.paced(time) + passed / DELAY_MS * scale.usual);
      setCursor(scene, time, time - from);
    } else if (waited >= STILL_MS) {
      waited = 0;
      setCursor(scene, time = adjacentEventTime(scene, 1) ?? facts.end);
    }
    keepCursorInView(scene);
    scene.playing = requestAnimationFrame(frame);
    if (time >= facts.end) pause(scene);
  };
  scene.playing = requestAnimationFrame(frame);
  updatePlayButton(scene);
}

/* Starts playback that the user did not ask for directly. */
function autoplay(scene) {
  if (!prefersReducedMotion() && scene.cursor < scene.run.facts.end) play(scene);
}

/* Selects the next (`way` is 1) or the previous (-1) entry in the menu of playback speeds. */
function changeSpeed(way) {
  const speed = $('speed');
  speed.selectedIndex = Math.max(0, Math.min(speed.length - 1, speed.selectedIndex + way));
}

/* Connects the player's buttons and the cursor's handle. Returns a map from keys to player actions. */
function listenToPlayer(scene) {
  const toggle = () => (scene.playing ? pause : play)(scene),
    back = () => stepToEvent(scene, -1), forth = () => stepToEvent(scene, 1);
  $('play').onclick = toggle;
  $('back').onclick = back;
  $('forth').onclick = forth;
  $('grip').onpointerdown = event => $('grip').setPointerCapture(event.pointerId);
  $('grip').onpointermove = event => {
    if (!$('grip').hasPointerCapture(event.pointerId)) return;
    const x = event.clientX - scene.canvas.getBoundingClientRect().left;
    pause(scene);
    setCursor(scene, xToTime(scene, Math.max(scene.size.left, Math.min(x, scene.size.width))));
  };
  $('grip').onpointerup = () => putCursorInUrl(scene);
  return {' ': toggle, k: toggle, ',': back, '.': forth, '<': () => changeSpeed(-1), '>': () => changeSpeed(1)};
}
