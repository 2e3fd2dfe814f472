/* The cursor: it plays, pauses and steps from event to event. It moves evenly through the scale that
 * shortens quiet time, so a message's way takes about as long as a whole election timeout. */

/* At speed 1: how long the usual delay of a message takes, and how long an event stays if the reader
 * wants no motion. */
const DELAY_MS = 450, STILL_MS = 1000;

const wantsNoMotion = () => matchMedia('(prefers-reduced-motion: reduce)').matches;

function placeCursor(scene) {
  const x = xOf(scene, scene.cursor), {style} = $('cursor');
  style.display = x < scene.size.left || x > scene.size.width ? 'none' : '';
  style.transform = `translateX(${x}px)`;
  reportView(scene);
}

function tellEvent({run, events, cursor}) {
  const [at, ...records] = latestOf(events, cursor) ?? [];
  const MOST = 2, all = [...new Set(records.map(i => run.facts.sentences[run.records.sentence[i]]))];
  const words = all.slice(0, MOST).join('; ').replace(/^(the|no|an?) /, word => word[0].toUpperCase() + word.slice(1)) +
    (all.length > MOST ? `; and ${all.length - MOST} more` : '');
  setText($('now'), words ? `${words}${words.endsWith('.') ? '' : '.'}` : 'Nothing has happened yet.');
  setText($('ago'), words && cursor > at ? `${lasting(cursor - at)} ago` : '');
  setText($('clock'), clock(cursor));
}

/* `blur`: the time that a frame skips. Messages that live no longer would only flicker. */
function setCursor(scene, time, blur = 0) {
  scene.cursor = Math.round(Math.max(0, Math.min(time, scene.run.facts.end)));
  const cluster = clusterAt(scene.run, scene.cursor);
  if (blur > scene.scale.usual) cluster.messages = [];
  pick(scene);
  showCluster(scene, cluster);
  tellEvent(scene);
  placeCursor(scene);
}

/* Turns the page of lanes when the cursor leaves it. */
function follow(scene) {
  const {view} = scene, span = view.to - view.from, place = scene.scale.place(scene.cursor);
  if (place < view.from) move(scene, place - span * .8, place + span * .2, false);
  else if (place > view.to - span * .02) move(scene, place - span * .1, place + span * .9, false);
}

function nameInstant(scene) {
  namePlace(`at=${exactTime(scene.cursor)}`);
}

/* The time of the next event, or with -1 of the one before; there may be none. */
function eventTime({events, cursor}, way) {
  return events[way > 0 ? firstThat(events, ([at]) => at > cursor) : firstThat(events, ([at]) => at >= cursor) - 1]?.[0];
}

function showPlaying(scene) {
  $('play').textContent = scene.playing ? 'Pause' : 'Play';
  $('now').setAttribute('aria-live', scene.playing ? 'off' : 'polite');
}

function pause(scene) {
  if (!scene.playing) return;
  cancelAnimationFrame(scene.playing);
  scene.playing = 0;
  showPlaying(scene);
  setCursor(scene, scene.cursor);
  nameInstant(scene);
}

function seek(scene, time) {
  pause(scene);
  setCursor(scene, time);
  nameInstant(scene);
}

function step(scene, way) {
  seek(scene, eventTime(scene, way) ?? (way > 0 ? scene.run.facts.end : 0));
  follow(scene);
}

function play(scene) {
  const {scale, run: {facts}} = scene;
  if (scene.cursor >= facts.end) setCursor(scene, 0);
  let before = performance.now(), waited = 0, time = scene.cursor;
  const frame = now => {
    const passed = Math.max(0, Math.min(now - before, 100)) * $('speed').value, from = time;
    before = now;
    waited += passed;
    if (!wantsNoMotion()) {
      time = scale.unpaced(scale.paced(time) + passed / DELAY_MS * scale.usual);
      setCursor(scene, time, time - from);
    } else if (waited >= STILL_MS) {
      waited = 0;
      setCursor(scene, time = eventTime(scene, 1) ?? facts.end);
    }
    follow(scene);
    scene.playing = requestAnimationFrame(frame);
    if (time >= facts.end) pause(scene);
  };
  scene.playing = requestAnimationFrame(frame);
  showPlaying(scene);
}

function changeSpeed(way) {
  const speed = $('speed');
  speed.selectedIndex = Math.max(0, Math.min(speed.length - 1, speed.selectedIndex + way));
}

/* Returns what its keys do. */
function listenToPlayer(scene) {
  const toggle = () => (scene.playing ? pause : play)(scene), back = () => step(scene, -1), forth = () => step(scene, 1);
  $('play').onclick = toggle;
  $('back').onclick = back;
  $('forth').onclick = forth;
  $('grip').onpointerdown = event => $('grip').setPointerCapture(event.pointerId);
  $('grip').onpointermove = event => {
    if (!$('grip').hasPointerCapture(event.pointerId)) return;
    const x = event.clientX - scene.canvas.getBoundingClientRect().left;
    pause(scene);
    setCursor(scene, timeAt(scene, Math.max(scene.size.left, Math.min(x, scene.size.width))));
  };
  $('grip').onpointerup = () => nameInstant(scene);
  return {' ': toggle, k: toggle, ',': back, '.': forth, '<': () => changeSpeed(-1), '>': () => changeSpeed(1)};
}
