/* Draws what clients saw over the whole run, between its faults and its leaders. sim/show/plot/client_view.c lays out
 * the shapes. The canvas has a scene of its own, whose time axis is linear. */

const LEADERS = 26; // The height of the row of leaders.

/* A colour of the view is the name of a CSS variable, or else a value. */
const isColourValue = colour => colour.startsWith('#');

function drawClientShapes(whole, top) {
  const {g, ink, size} = whole, {boxes, labels} = whole.run.facts.clients;
  for (const [from, to, upper, lower, colour] of boxes) {
    const left = Math.min(Math.round(timeToX(whole, from)), size.width - 1);
    g.fillStyle = isColourValue(colour) ? colour : ink[colour];
    g.fillRect(left, top + upper, Math.max(1, Math.round(timeToX(whole, to)) - left), lower - upper + 1);
  }
  for (const {at, y, words, kind} of labels)
    if (kind === 'tick') writeInMargin(whole, words, top + y);
    else addLabel(whole, {texts: [words, words.replace(/ \(.*/, '')], x: timeToX(whole, at) - PADDING, ys: [top + y + 4],
      font: kind === 'heading' ? BOLD : PLAIN, colour: 'ink'});
}

function writeInMargin({g, ink, size}, words, y) {
  Object.assign(g, {font: PLAIN, textAlign: 'right', fillStyle: ink.faint});
  g.fillText(words, size.left - 6, y + 4);
}

/* Draws a bar for each Raft leader. With topics, draws a tick wherever a partition's leader moved instead. */
function drawLeaderRow(whole, y) {
  const {facts} = whole.run;
  writeInMargin(whole, facts.partitions ? 'moves' : 'leader', y + ROW / 2);
  for (const {name, lane, leads} of facts.nodes) {
    for (const [time] of leads) if (time) fillBox(whole, 'leader', [timeToX(whole, time), y, 1, ROW]);
    lane.forEach(([from, look], i) => {
      if (facts.partitions || facts.looks[look] !== 'LEADER') return;
      const at = visibleRange(whole, from, lane[i + 1]?.[0] ?? facts.end), on = fillBox(whole, 'leader', [at[0], y, Math.max(1, at[1] - at[0]), ROW]);
      addLabel(whole, {texts: [name], x: at[0] + 2, ys: [y + 12], within: at, on, colour: 'on-leader'});
    });
  }
}

function drawClients(scene, scale = devicePixelRatio || 1) {
  const {run, ink} = scene, {clients, end} = run.facts, canvas = $('clients-view'), width = canvas.clientWidth, left = 56;
  if (!clients || !width) return;
  const rows = Math.min(3, scene.faultRows), top = AXIS + rows * ROW + 4, height = top + clients.height + LEADERS;
  const size = {width, height, left, span: width - left, rows, faultsTop: AXIS}, g = canvas.getContext('2d');
  const whole = scene.clients = {run, ink, g, size, hits: [], from: 0, to: end, view: {from: 0, to: end}, scale: {place: time => time, time: place => place}};
  Object.assign(canvas, {width: Math.round(width * scale), height: Math.round(height * scale)}).style.height = `${height}px`;
  g.setTransform(scale, 0, 0, scale, 0, 0);
  clearSurfaces(whole);
  fillBox(whole, 'paper', [0, 0, width, height], PAPER);
  drawAxis(whole);
  drawFaults(whole);
  if (rows) writeInMargin(whole, 'faults', AXIS + ROW / 2);
  drawClientShapes(whole, top);
  drawLeaderRow(whole, height - ROW);
  writeLabels(whole);
}

function showClients(scene) {
  const {clients, partitions} = scene.run.facts;
  $('clients').hidden = !clients;
  if (!clients) return;
  $('clients-summary').textContent = clients.summary;
  $('clients-key').replaceChildren(...clients.keys.map(([name, colour]) => {
    const swatch = element('b', undefined, {className: 'bar'}), entry = element('span');
    swatch.style.background = isColourValue(colour) ? colour : `var(--${colour})`;
    entry.append(swatch, ` ${name}`);
    return entry;
  }));
  if (partitions) $('clients-key').append(element('span', 'moves: a partition gains or loses a leader'));
  if (clients.labels.some(({words}) => words === 'extra time'))
    $('clients-key').append(element('span', "extra time: simulated after the scenario's end, until the results are final"));
  drawClients(scene);
}

/* A click on the view shows that moment in the picture above. */
function listenToClients(scene) {
  $('clients-csv').onclick = () => download(new Blob([scene.run.facts.clients.csv], {type: 'text/csv'}), '.clients.csv');
  $('clients-view').onclick = ({offsetX}) => {
    navigateTo(scene, `at=${Math.max(0, Math.round(xToTime(scene.clients, offsetX)))}us`);
    scrollToPicture(scene);
  };
}
