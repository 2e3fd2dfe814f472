/* Draws the visible part of the run on the canvas, as one horizontal lane per node. The entry point is drawScene.
 * `scene` holds the run and the visible time range. It also collects the position of each shape, so that a click can be
 * matched to it. */

const BAND = 20, ROW = 17;
const AXIS = 26; // The height of the time axis, with the cursor's grip.
const MANY = 800; // More messages than this are not drawn one by one.
const HEIGHTS = {FOLLOWER: 6, ISOLATED: 6, HELD: 10, DOWN: 0, ABSENT: 0};
const COLOURS = {
  FOLLOWER: 'follower', ISOLATED: 'quiet', HELD: 'quiet', PRECANDIDATE: 'precandidate',
  CANDIDATE: 'candidate', LEADER: 'leader', CUT_LEADER: 'cut',
};

/* ---- layout ---- */

const timeToX = (scene, time) => {
  const {view, size, scale} = scene;
  return size.left + (scale.place(time) - view.from) / (view.to - view.from) * size.span;
};
const xToTime = (scene, x) => {
  const {view, size, scale} = scene;
  return scale.time(view.from + (x - size.left) / size.span * (view.to - view.from));
};
const laneY = (scene, node) => scene.size.top + (scene.lanes[node] + .5) * scene.size.lane;

/* Returns each node's lane (its horizontal strip in the plot), counted from the top. Brokers that do not vote come
 * last, so that the controllers' election is visible without scrolling. */
function assignLanes({nodes}) {
  const last = ({broker, voter}) => Number(Boolean(broker && !voter)), lanes = [];
  [...nodes.keys()].sort((a, b) => last(nodes[a]) - last(nodes[b])).forEach((i, lane) => { lanes[i + 1] = lane; });
  return lanes;
}

const nameFont = narrow => `700 ${narrow ? 12 : 14}px ${FONT}`;

/* Stores in `scene.size` the plot's margins, lane height and total height for a canvas of this width. */
function computeLayout(scene, width) {
  const {facts} = scene.run, {g} = scene, narrow = width < 600, count = facts.nodes.length;
  g.font = nameFont(narrow);
  const widest = Math.max(...facts.nodes.map(({name}) => widthOf(g, name)),
    ...[...partitionRows(scene), ...narrow ? [] : symptomRows(scene)].map(({name}) => (narrow ? .85 : .75) * widthOf(g, name)));
  const left = Math.round(narrow ? Math.max(34, Math.min(widest + 8, 60)) : Math.max(60, Math.min(widest + 8, 130)));
  g.font = BOLD;
  const focusLines = facts.focus ? wrapText(g, facts.focus.words, width - left - 16) : [];
  const symptoms = focusHeight(focusLines) + limitHeight(scene) + symptomRows(scene).length * (ROW + 2);
  const room = (inPlayground ? 370 : 430) - symptoms - partitionRows(scene).length * PARTITION;
  const lane = Math.max(count > 12 ? 40 : narrow ? 64 : 60, Math.min(88, Math.floor(room / count)));
  const rows = Math.min(3, scene.faultRows);
  const causeLines = facts.outages.reduce((most, outage) => Math.max(most, wrapCause(scene, outage, width - left).length), 1);
  const bars = AXIS + (causeLines - 1) * LABEL_HEIGHT;
  const faultsTop = bars + 2 * ROW + 4;
  const rowsTop = faultsTop + rows * ROW + (facts.limit && !facts.focus ? 0 : 8) + symptoms, top = rowsTop + partitionRows(scene).length * PARTITION;
  scene.size = {width, narrow, left, rows, lane, bars, faultsTop, top, rowsTop, focusLines, span: width - left, height: top + lane * count + 4};
}

/* Returns the visible part of a time range as [left, right] in pixels, or null if it is out of view. */
function visibleRange(scene, from, to) {
  const {left, width} = scene.size;
  if (to < scene.from || from > scene.to) return null;
  return [Math.max(left, timeToX(scene, from)), Math.min(width, timeToX(scene, to))];
}

/* ---- time ---- */

/* Rounds up to 1, 2 or 5 times a power of ten. */
function roundUpAxisStep(step) {
  const power = 10 ** Math.floor(Math.log10(step));
  return [1, 2, 5, 10].map(factor => factor * power).find(round => round >= step);
}

/* Draws the time labels along the top, each with a vertical grid line. */
function drawAxis(scene) {
  const {g, size, ink, run} = scene, ticks = [];
  for (let x = size.left; x < size.width - 24;) {
    const from = xToTime(scene, x);
    let step = roundUpAxisStep(Math.max(xToTime(scene, x + 64) - from, 1));
    // A shortened axis is not linear, so its end needs a label, even if that is a less round time.
    if (scene.scale.shortened && step >= 10 && timeToX(scene, Math.ceil(from / step) * step) >= size.width - 26) step /= 10;
    const time = Math.ceil(from / step) * step, at = timeToX(scene, time);
    if (at > size.left + 14 && at < size.width - 26 && time >= 0 && time <= run.facts.end) {
      ticks.push([time, at]);
      g.fillStyle = ink.line;
      g.fillRect(at, 15, 1, size.height);
    }
    x = Math.max(at, x) + (origin === null ? 70 : 95);
  }
  const decimals = [0, 1, 2, 3, 4, 5].find(count => ticks.every(([time]) => Math.round(time) % 10 ** (6 - count) === 0)) ?? 6;
  for (const [time, x] of ticks)
    addLabel(scene, {texts: [axisLabel(Math.round(time), decimals)], x, ys: [11], align: 'center', reach: 12, colour: 'faint'});
}

/* Shades the idle periods, to show that the time axis is compressed there. */
function shadeIdlePeriods(scene) {
  const {g, size, ink, scale} = scene;
  if (!scale.shortened) return;
  g.fillStyle = ink.gap;
  for (let i = firstIndexWhere(scale.gaps, gap => gap[1] >= scene.from); i < scale.gaps.length; i++) {
    const at = visibleRange(scene, ...scale.gaps[i]);
    if (!at) break;
    if (at[1] - at[0] > 10) g.fillRect(at[0], 15, at[1] - at[0], size.height);
  }
}

/* ---- above the lanes ---- */

/* Returns the lines of the outage's cause, for a label above its bar in a plot of this width. */
function wrapCause(scene, outage, span) {
  const shortest = outageLabels(scene.run, outage).causes.at(-1);
  scene.g.font = PLAIN;
  return shortest ? wrapText(scene.g, shortest, span - 2 * PADDING - 2) : [];
}

/* Draws an outage's bar, which is thin and has no label if `thin` is set. */
function drawOutageBar(scene, i, at, thin) {
  const {run, size: {bars}} = scene, {causes, lengths} = outageLabels(run, run.facts.outages[i]), texts = [...causes, ...lengths];
  const width = Math.max(2, at[1] - at[0]), height = thin ? ROW - LABEL_HEIGHT : ROW;
  const on = fillBox(scene, i === scene.outage ? 'bad' : 'other', [at[0], bars + ROW - height, width, height]);
  if (!thin) addLabel(scene, {texts, x: (at[0] + at[1]) / 2, ys: [bars + 13], align: 'center', within: at, on, font: BOLD, colour: 'paper'});
  scene.hits.push({box: [at[0], bars, at[0] + Math.max(width, 8), bars + ROW], outage: i, say: texts[0]});
}

/* Draws a bar for each outage and, below the selected one, its phases. The selected outage always shows its cause: in its
 * bar or, if that is too short, above the bars, which are then thin. */
function drawOutages(scene) {
  const {g, size, run} = scene, selected = run.facts.outages[scene.outage];
  const rangeOf = outage => visibleRange(scene, outage.at, outage.end ?? run.facts.end), own = selected && rangeOf(selected);
  g.font = BOLD;
  const fits = own && outageLabels(run, selected).causes.some(words => labelWidth(g, words) <= Math.floor(own[1]) - Math.ceil(own[0]));
  const lines = own && !fits ? wrapCause(scene, selected, size.span) : [];
  let past = -1;
  run.facts.outages.forEach((outage, i) => {
    const at = rangeOf(outage);
    if (!at || outage === selected || at[1] < past + 1 || outage.partitions) return; // drawPartitions draws partition outages.
    past = at[1];
    drawOutageBar(scene, i, at, lines.length > 0);
  });
  if (!own) return;
  drawOutageBar(scene, scene.outage, own, lines.length > 0);
  lines.forEach((line, i) => addLabel(scene, {texts: [line], x: (own[0] + own[1]) / 2, align: 'center', colour: 'bad',
    ys: [size.bars + ASCENT - (lines.length - 1 - i) * LABEL_HEIGHT]}));
  drawOutagePhases(scene, selected, own[1] - own[0] > 100);
}

/* Draws the phases of an outage. The last phase is often short, so its label may go beside it, unless the whole outage
 * is so narrow that the label would seem to describe all of it. */
function drawOutagePhases(scene, outage, isWide) {
  const y = scene.size.bars + ROW + 1;
  let from = outage.at;
  outage.parts.forEach(([words, to], i) => {
    const isEstimate = i === 0 && outage.estimated; // Real logs may not show when the outage began.
    const at = visibleRange(scene, from, to), long = isEstimate ? '' : formatDuration(to - from);
    from = to;
    if (!at || long === '0 ms') return;
    const on = fillBox(scene, i % 2 ? 'part' : 'part-2', [at[0], y, Math.max(1, at[1] - at[0] - 1), ROW - 1]);
    const full = `${long} ${words}`.trim(), label = {texts: [full], ys: [y + 12], colour: 'ink'};
    const inside = {...label, x: (at[0] + at[1]) / 2, align: 'center', within: at, on};
    labelLater(scene, () => placeLabel(scene, inside) ||
      (isWide && i === outage.parts.length - 1 && placeLabel(scene, {...label, x: at[1] + 1, reach: 2})) ||
      (long && placeLabel(scene, {...inside, texts: [long]})));
    scene.hits.push({box: [at[0], y, at[1], y + ROW], say: full});
  });
}

/* Assigns each fault the topmost row that is free when the fault begins. */
function assignFaultRows(scene) {
  const ends = [], {facts} = scene.run;
  for (const fault of facts.faults) {
    const end = Math.max(fault.end ?? facts.end, fault.at + scene.scale.usual);
    let row = ends.findIndex(free => free < fault.at);
    if (row < 0) row = ends.length;
    ends[row] = end;
    fault.row = row;
  }
  scene.faultRows = ends.length;
}

/* Draws the visible faults as labelled bars above the lanes, each with a tooltip. Skips a fault whose row is not
 * shown, or that ends too close to the previous one in its row. */
function drawFaults(scene) {
  const {size, run} = scene, next = [], past = [], free = [];
  const seen = run.facts.faults.filter(fault =>
    fault.row < size.rows && fault.at <= scene.to && (fault.end ?? run.facts.end) >= scene.from);
  for (let i = seen.length - 1; i >= 0; i--) { // A label may extend up to the next fault in its row.
    seen[i].room = next[seen[i].row] ?? size.width;
    next[seen[i].row] = Math.max(size.left, timeToX(scene, seen[i].at));
  }
  for (const fault of seen) {
    const [from, to] = visibleRange(scene, fault.at, fault.end ?? run.facts.end);
    const y = size.faultsTop + fault.row * ROW;
    if (to < (past[fault.row] ?? -4) + 4) continue;
    past[fault.row] = to;
    const colour = fault.harmless ? 'good' : 'no';
    free[fault.row] = drawLabelledBar(scene, fault.words, [from, y, to, y + ROW - 2], [free[fault.row] ?? size.left, fault.room],
      {bar: 'shade', edge: fault.at >= scene.from && colour, words: colour});
    scene.hits.push({box: [from, y, Math.max(to, from + 30), y + ROW - 2], say: fault.words});
  }
}

/* ---- the reason for the verdict, and the rows of waits, losses and elections ---- */

const FOCUS_LINE = 15;
const hasPassed = facts => facts.verdict === 'PASS';
const focusHeight = lines => lines.length && (lines.length + 1) * FOCUS_LINE;
const limitHeight = ({run}) => run.facts.limit ? ROW + 2 : 0;
const repeatsFocus = ({shapes}, {focus}) => shapes.length === 1 && focus?.words.endsWith(`: ${shapes[0].words}`);
const repeatsOutages = ({name, shapes}, facts) => name === 'writes' && shapes.every(({at, end}) =>
  facts.outages.some(outage => outage.partitions && outage.at <= at && end <= (outage.end ?? facts.end)));
const symptomRows = ({run: {facts}}) =>
  facts.shownSymptoms ??= (facts.symptoms ?? []).filter(row => !row.onlyListed && !repeatsFocus(row, facts) && !repeatsOutages(row, facts));
const symptomRowTop = (scene, i) => scene.size.rowsTop - (symptomRows(scene).length - i) * (ROW + 2);
const limitTop = scene => symptomRowTop(scene, 0) - limitHeight(scene);

/* Marks the period that the verdict is about with a labelled bar, and a line at each end. */
function drawFocus(scene) {
  const {g, size} = scene, {focus} = scene.run.facts, at = focus && visibleRange(scene, focus.at, focus.end);
  if (!at) return;
  const lines = size.focusLines, y = limitTop(scene) - focusHeight(lines), bar = y + 3 + lines.length * FOCUS_LINE;
  const colour = hasPassed(scene.run.facts) ? 'good' : 'no';
  g.font = BOLD;
  const width = Math.max(...lines.map(line => widthOf(g, line))) + 12;
  const x = Math.max(size.left, Math.min((at[0] + at[1] - width) / 2, size.width - width));
  const on = fillBox(scene, colour, [x, y - 2, width, bar - y + 2]);
  fillBox(scene, colour, [at[0] - 2, bar, at[1] - at[0] + 4, 6]);
  lines.forEach((line, i) => addLabel(scene, {texts: [line], x: x + 3, ys: [y + 12 + i * FOCUS_LINE], on, font: BOLD, colour: 'paper'}));
  for (const time of [focus.at, focus.end]) scene.rules.push({x: timeToX(scene, time), top: bar, width: 1, colour});
  scene.hits.push({box: [at[0] - 4, y, at[1] + 4, bar + 6], say: focus.words});
}

/* Draws the time that the limit allows as a bracket, which is open on a side that is out of view. */
function drawLimit(scene) {
  const {limit} = scene.run.facts, at = limit && visibleRange(scene, limit.at, limit.end);
  if (!at) return;
  const y = limitTop(scene), line = y + LABEL_HEIGHT + 1, length = formatDuration(limit.end - limit.at);
  fillBox(scene, 'ink', [at[0], line, at[1] - at[0], 2]);
  if (limit.at >= scene.from) fillBox(scene, 'ink', [at[0], line - 7, 2, 11]);
  if (limit.end <= scene.to) fillBox(scene, 'ink', [at[1] - 2, line - 7, 2, 11]);
  addLabel(scene, {texts: [`limit: ${limit.words}`, `limit: ${length}`], x: at[0] + 3, ys: [y + ASCENT], colour: 'ink'}, FIRST);
  scene.hits.push({box: [at[0], y, at[1], line + 5], say: `limit: ${limit.words}`});
}

/* Draws a row's periods as bars and its events as ticks. */
function drawSymptomRow(scene, {shapes}, y) {
  const {size} = scene;
  let free = size.left, past = -1;
  for (let i = firstIndexWhere(shapes, ({end}) => end >= scene.from); shapes[i]?.at <= scene.to; i++) {
    const {at, end, words} = shapes[i], [from, to] = visibleRange(scene, at, end);
    if (to < past + 1) continue;
    past = to;
    const next = Math.min(size.width, shapes[i + 1] ? timeToX(scene, shapes[i + 1].at) : Infinity);
    scene.g.font = PLAIN;
    const label = labelWidth(scene.g, words) > next - free ? /waited ([\d.]+ \w+)/.exec(words)?.[1] ?? words : words;
    free = drawLabelledBar(scene, label, [from, y, to, y + ROW - 1], [free, next],
      {bar: 'precandidate', edge: at >= scene.from && 'bad', words: 'ink'});
    scene.hits.push({box: [from - 2, y, to + 5, y + ROW], say: `${formatClock(at)}: ${words}`});
  }
}

/* ---- lanes ---- */

/* Fills a stretch of a node's lane with question marks, to show that the logs say nothing about the node then. */
function drawQuestionMarks(scene, from, to, y) {
  for (let x = from + 1; x < to - 11; x += 16) addLabel(scene, {texts: ['?'], x, ys: [y + 4], reach: 0, colour: 'faint'}, LAST);
}

/* Returns the baselines for a label below a lane: close to its bar, below its disk writes, and below all its marks. */
const baselinesBelow = y => [y + 17, y + 27, y + 33];

/* Draws the bar for one period in which a node keeps its state. `item` starts the period, and `next` ends it. */
function drawStateBar(scene, node, item, next) {
  const {run} = scene, [from, number, term, campaign] = item, look = run.facts.looks[number];
  const at = visibleRange(scene, from, next ? next[0] : run.facts.end), y = laneY(scene, node);
  if (!at || Math.floor(at[1]) === Math.floor(at[0]) || (look === 'ABSENT' && origin === null)) return;
  const width = at[1] - at[0], height = HEIGHTS[look] ?? BAND, tall = height === BAND;
  const on = height && fillBox(scene, COLOURS[look], [at[0], y - height / 2, width, height], tall ? undefined : THIN_LANE);
  if (look === 'ABSENT') drawQuestionMarks(scene, at[0], at[1], y);
  if (width <= 3) return;
  if (look === 'DOWN') drawDottedLine(scene, at[0], at[1], y);
  // Leave a gap: the previous bar may have the same colour.
  if (tall && width > 12 && from > scene.from) fillBox(scene, 'paper', [at[0] - 1, y - height / 2, 2, height]);
  const box = [at[0], y - BAND / 2, at[1], y + BAND / 2];
  if (width > 20) addLabel(scene, {
    texts: stateBarLabels(run, look, term, run.facts.campaigns[campaign - 1]), x: at[0] + 7, within: at, font: BOLD,
    ...tall ? {ys: [y + 4], on, colour: `on-${COLOURS[look]}`} : {ys: baselinesBelow(y), colour: 'no'}});
  scene.hits.push({box, weak: true,
    campaign: campaign - 1, say: `${run.facts.nodes[node - 1].name}: ${run.facts.lookNames[number]},`
      + `${look === 'ABSENT' ? '' : ` ${TERM} ${term},`} from ${formatClock(from)}`});
}

function drawDottedLine(scene, from, to, y) {
  const {g} = scene;
  g.strokeStyle = scene.ink.no;
  g.lineWidth = 1.5;
  g.setLineDash([2, 5]);
  g.beginPath();
  g.moveTo(from, y);
  g.lineTo(to, y);
  g.stroke();
  g.setLineDash([]);
  occupyLine(scene, [from, y, to, y], g.lineWidth);
}

/* Marks in a broker's lane the period in which real logs show it as fenced. */
function drawFencing(scene, {broker, at, end, story}) {
  const range = visibleRange(scene, at, end ?? scene.run.facts.end), y = laneY(scene, broker);
  if (!range) return;
  fillBox(scene, 'bad', [range[0], y - 5, Math.max(3, range[1] - range[0]), 10]);
  addLabel(scene, {texts: ['fenced'], x: (range[0] + range[1]) / 2, ys: [y - 9], align: 'center', reach: 20, font: BOLD, colour: 'bad'});
  scene.hits.push({box: [range[0], y - 5, range[1] + 3, y + 5], say: story});
}

function drawLanes(scene) {
  scene.run.facts.nodes.forEach(({lane}, i) => {
    for (let k = Math.max(0, firstIndexWhere(lane, item => item[0] > scene.from) - 1);
      k < lane.length && lane[k][0] <= scene.to; k++) drawStateBar(scene, i + 1, lane[k], lane[k + 1]);
  });
  for (const outage of scene.run.facts.outages) if (outage.fenced && outage.broker) drawFencing(scene, outage);
}

/* Draws brackets above the lanes that show how long a node waited, and for what. */
function drawWaitBrackets(scene) {
  const {g, ink, run} = scene, {waits} = run, labelledUntil = [];
  for (let i = firstIndexWhere(waits, wait => wait.to >= scene.from); i < waits.length; i++) {
    const {node, from, to, words, silence} = waits[i], at = visibleRange(scene, from, to), y = laneY(scene, node) - 13;
    if (!at || at[1] - at[0] < 40) continue; // A shorter bracket has no room for a label.
    g.strokeStyle = ink.ask;
    g.lineWidth = 1.2;
    g.beginPath();
    g.moveTo(at[0], y - 4);
    g.lineTo(at[0], y);
    g.lineTo(at[1], y);
    g.lineTo(at[1], y - 4);
    g.stroke();
    for (const line of [[at[0], y - 4, at[0], y], [at[0], y, at[1], y], [at[1], y, at[1], y - 4]]) occupyLine(scene, line, g.lineWidth);
    const long = formatDuration(to - from), why = silence ? [`${words} ${long}: ${silence}`, silence] : [];
    /* A label above overlapping brackets could belong to either, so only the first of them gets one. */
    if (from < (labelledUntil[node] ?? 0)) continue;
    labelledUntil[node] = to;
    addLabel(scene, {texts: [...why, `${words} ${long}`, long], x: (at[0] + at[1]) / 2, ys: [y - 4, y - 8, y - 11], align: 'center',
      within: at, colour: 'ask'});
  }
}

/* ---- marks in the lanes ---- */

function addCrossToPath(scene, x, y, half) {
  const {g} = scene;
  occupyAround(scene, x, y, half + g.lineWidth / 2);
  g.moveTo(x - half, y - half);
  g.lineTo(x + half, y + half);
  g.moveTo(x + half, y - half);
  g.lineTo(x - half, y + half);
}

function drawCross(scene, x, y, half, width) {
  const {g} = scene;
  g.lineWidth = width;
  g.beginPath();
  addCrossToPath(scene, x, y, half);
  g.stroke();
}

/* Draws a small flag that marks when a leader begins to work. Kafka's clients talk to brokers, not to that leader. */
function drawServingFlag(scene, x, y) {
  const {g, run: {facts}} = scene, words = facts.kraft || facts.partitions ? 'active' : 'serves clients';
  fillBox(scene, 'tell', [x - .75, y - 26, 1.5, 16]);
  g.beginPath();
  g.moveTo(x, y - 26);
  g.lineTo(x + 11, y - 21.5);
  g.lineTo(x, y - 17);
  g.fill();
  occupy(scene, [x, y - 26, x + 11, y - 17]);
  addLabel(scene, {texts: [words], x: x + 12, ys: [y - 17, y - 23], reach: 20, within: [x, Infinity], colour: 'tell'});
}

/* Draws a dot at the time of a vote. Its label must touch the dot, or it would seem to belong to another message. */
function drawVote(scene, i, x, y) {
  const {g, ink, size, run: {facts, records}} = scene, {name} = facts.nodes[records.peer[i] - 1], RADIUS = 3;
  g.fillStyle = ink.yes;
  g.beginPath();
  g.arc(x, y, RADIUS, 0, 7);
  g.fill();
  occupyAround(scene, x, y, RADIUS);
  const label = {texts: [...size.narrow ? [] : [`votes for ${name}`], `\u2713 ${name}`], ys: [y + 4], reach: 10,
    on: THIN_LANE, font: BOLD, colour: 'yes'};
  labelLater(scene, () => {
    const box = placeLabel(scene, {...label, x: x + RADIUS + 1}) ?? placeLabel(scene, {...label, x: x - RADIUS - 1, align: 'right'});
    if (box) scene.hits.push({box, record: i});
  });
}

/* Draws the symbol or label of trace event `i`, and makes it clickable. Draws nothing unless the event is a crash, a
 * won election, a disconnection, the start of serving or a vote for another node. */
function drawEventMark(scene, i) {
  const {g, ink, run} = scene, {records, kinds, facts} = run, kind = records.kind[i];
  const node = records.node[i], x = timeToX(scene, records.at[i]), y = laneY(scene, node);
  if (kind === kinds.crashed) {
    g.strokeStyle = ink.no;
    drawCross(scene, x, y, 6, 3);
  } else if (kind === kinds.became_leader) {
    g.fillStyle = ink.tell;
    g.strokeStyle = ink.paper;
    g.lineWidth = 1.5;
    g.beginPath();
    g.arc(x, y, 5.5, 0, 7);
    g.fill();
    g.stroke();
    occupyAround(scene, x, y, 6.5);
  } else if (kind === kinds.disconnected) {
    const words = `to ${facts.nodes[records.peer[i] - 1].name}: ${facts.words[records.word[i]]}`;
    fillBox(scene, 'no', [x - 1, y + 7, 2, 12]);
    addLabel(scene, {texts: [words], x: x + 1, ys: baselinesBelow(y), reach: 20, within: [x, Infinity], colour: 'no'});
    scene.hits.push({box: [x - 7, y + 4, x + 9, y + 26], record: i});
    return;
  } else if (kind === kinds.serving) {
    drawServingFlag(scene, x, y);
  } else if (kind === kinds.voted && records.peer[i] && records.peer[i] !== node) {
    drawVote(scene, i, x, y);
  } else {
    return;
  }
  scene.hits.push({box: [x - 7, y - (kind === kinds.serving ? 27 : 8), x + 9, y + 8], record: i});
}

/* Draws the symbols for events such as crashes and votes, skipping symbols that would overlap. Draws nothing if the
 * symbols are so many that they would hide the lanes. */
function drawEventMarks(scene) {
  const {records} = scene.run, {marks} = scene, past = new Map();
  const first = firstIndexWhere(marks, i => records.at[i] >= scene.from), end = firstIndexWhere(marks, i => records.at[i] > scene.to);
  if (end - first > scene.size.span * scene.run.facts.nodes.length / 20) return;
  for (let k = first; k < end; k++) {
    const i = marks[k], x = timeToX(scene, records.at[i]), place = records.node[i] * 64 + records.kind[i];
    if (!records.node[i] || x - (past.get(place) ?? -99) < 11) continue;
    past.set(place, x);
    drawEventMark(scene, i);
  }
}

/* Draws disk writes as bars below the lanes, skipping a bar that the previous one would hide. */
function drawDiskWrites(scene) {
  const {run} = scene, {records, writes} = run, past = [];
  for (let k = firstIndexWhere(writes.done, i => records.at[i] >= scene.from); k < writes.done.length; k++) {
    const i = writes.done[k], began = records.at[records.cause[i]], node = records.node[i];
    if (records.at[i] > scene.to + writes.longest) break;
    const at = visibleRange(scene, began, records.at[i]), y = laneY(scene, node) + BAND / 2 + 3;
    if (!at || at[1] - at[0] < 2 || at[1] < (past[node] ?? 0) + 1) continue;
    past[node] = at[1];
    fillBox(scene, 'quiet', [at[0], y, at[1] - at[0], 3]);
    scene.hits.push({box: [at[0], y - 2, at[1], y + 5], record: i, weak: true,
      say: `${run.facts.nodes[node - 1].name} writes to its disk for ${formatDuration(records.at[i] - began)}`});
  }
}

/* Draws a tick above a node's lane for each client command that the node received or dropped. A tick too close to the
 * previous tick is skipped. */
function drawClientCommands(scene) {
  const {run, commands} = scene, {records, kinds} = run, past = [];
  for (let k = firstIndexWhere(commands, i => records.at[i] >= scene.from); k < commands.length; k++) {
    const i = commands[k], node = records.node[i], x = timeToX(scene, records.at[i]);
    if (records.at[i] > scene.to) break;
    if (!node || x < (past[node] ?? 0) + 5) continue;
    past[node] = x;
    const y = laneY(scene, node) - BAND / 2, dropped = records.kind[i] === kinds.proposal_dropped;
    fillBox(scene, dropped ? 'no' : 'quiet', [x - .75, y - (dropped ? 7 : 4), 1.5, dropped ? 7 : 4]);
    scene.hits.push({box: [x - 3, y - 7, x + 3, y], record: i, weak: true});
  }
}

/* Draws a dot below a node's lane for each line that the user's code logged. A dot too close to the previous dot is
 * skipped. */
function drawLogLines(scene) {
  const {run, logged} = scene, {records} = run, past = [];
  for (let k = firstIndexWhere(logged, i => records.at[i] >= scene.from); k < logged.length; k++) {
    const i = logged[k], node = records.node[i], x = timeToX(scene, records.at[i]);
    if (records.at[i] > scene.to) break;
    if (!node || x < (past[node] ?? 0) + 6) continue;
    past[node] = x;
    const y = laneY(scene, node) + BAND / 2 + 10;
    fillBox(scene, 'tell', [x - 1.5, y - 1.5, 3, 3]);
    scene.hits.push({box: [x - 4, y - 4, x + 4, y + 4], record: i});
  }
}

/* ---- messages ---- */

/* Returns true if the message was in flight for seconds, and far longer than usual, as when TCP resends it after a
 * fault. Only the end of its arrow is drawn unless it is selected, because many such arrows would cover the lanes. */
function isHeldUp({run: {records}, scale}, i) {
  return records.at[i] - records.at[records.cause[i]] > Math.max(2e6, 50 * scale.usual);
}

/* Returns [x1, y1, x2, y2] of a message's arrow from the sender's lane to the receiver's lane. The arrow of a lost
 * message ends before it reaches the receiver, and near the time at which it was sent: TCP may give it up minutes later. */
function arrowEnds(scene, i) {
  const {records, kinds} = scene.run, sent = records.cause[i], lost = records.kind[i] === kinds.lost;
  const from = records.node[sent], to = records.peer[sent];
  const down = scene.lanes[to] - scene.lanes[from], way = down > 0 ? 1 : -1;
  const y1 = laneY(scene, from) + way * 11, y2 = laneY(scene, to) - way * 11;
  const x1 = timeToX(scene, records.at[sent]), x2 = timeToX(scene, records.at[i]);
  if (!lost) return isHeldUp(scene, i) && !isHighlighted(scene, i) ? [Math.max(x1, x2 - 20), y2 - way * 18, x2, y2] : [x1, y1, x2, y2];
  const part = Math.abs(down) > 1 ? .88 : .7;
  return [x1, y1, Math.min(Math.max(x2, x1), x1 + 30) + 10, y1 + (y2 - y1) * part];
}

/* Returns the key in `ink` of the colour for the message of the send event `sent`. */
function messageColour({records, messages}, sent) {
  const message = records.message[sent];
  if (message === messages.vote || message === messages.prevote) return 'ask';
  if (message === messages.vote_reply || message === messages.prevote_reply)
    return records.flags[sent] & REJECT ? 'no' : 'yes';
  const told = [messages.append, messages.heartbeat, messages.timeout_now, messages.begin_epoch, messages.end_epoch];
  return told.includes(message) ? 'tell' : 'quiet';
}

/* Returns true if trace event `i` is in `scene.story` (the selected event's causes, or the evidence of a violation), or
 * is directly caused by the selected event. */
const isHighlighted = (scene, i) =>
  scene.story.has(i) || (scene.chosen >= 0 && scene.run.records.cause[i] === scene.chosen);

/* Draws the arrow of the message that arrives or is lost in trace event `i`. A lost message ends in a cross. */
function drawArrow(scene, i) {
  const {g, ink, run} = scene, {records, kinds, messages} = run;
  const [x1, y1, x2, y2] = arrowEnds(scene, i), message = records.message[i];
  const lit = isHighlighted(scene, i), angle = Math.atan2(y2 - y1, x2 - x1);
  g.globalAlpha = scene.story.size && !lit ? .2 : 1;
  g.strokeStyle = g.fillStyle = ink[messageColour(run, records.cause[i])];
  g.lineWidth = lit ? 3 : 1.6;
  if (message === messages.prevote || message === messages.prevote_reply) g.setLineDash([5, 3]);
  g.beginPath();
  g.moveTo(x1, y1);
  g.lineTo(x2, y2);
  g.stroke();
  g.setLineDash([]);
  occupyLine(scene, [x1, y1, x2, y2], g.lineWidth);
  if (records.kind[i] === kinds.lost) {
    g.strokeStyle = ink.no;
    drawCross(scene, x2, y2, 4, 2.2);
  } else {
    g.beginPath();
    g.moveTo(x2, y2);
    for (const turn of [-.4, .4])
      g.lineTo(x2 - 8 * Math.cos(angle + turn), y2 - 8 * Math.sin(angle + turn));
    g.fill();
    occupyLine(scene, [x2 - 4 * Math.cos(angle), y2 - 4 * Math.sin(angle), x2 - 6 * Math.cos(angle), y2 - 6 * Math.sin(angle)], 6);
  }
  g.globalAlpha = 1;
  scene.hits.push({line: [x1, y1, x2, y2], record: i});
}

/* Returns how important it is to label this arrow. From highest to lowest: highlighted arrows, rejections, lost
 * messages, vote replies, all others. */
function labelPriority(scene, i) {
  const {records, kinds, messages} = scene.run, message = records.message[i];
  if (isHighlighted(scene, i)) return 9;
  if (records.flags[records.cause[i]] & REJECT) return 5;
  if (records.kind[i] === kinds.lost) return 4;
  return message === messages.vote_reply || message === messages.prevote_reply ? 3 : 2;
}

/* Labels the arrow of trace event `i` if there is room; a lost message is labelled as lost. The set `labelled` collects
 * the broadcasts and the links with losses that have a label, so that their other arrows get none unless highlighted. */
function labelArrow(scene, i, labelled) {
  const {run, size} = scene, {records, kinds} = run, sent = records.cause[i];
  const [x1, y1, x2, y2] = arrowEnds(scene, i), words = messageLabels(run, i);
  if (records.kind[i] === kinds.lost) {
    const reason = run.facts.words[records.word[i]], why = size.narrow || reason === 'loss' ? [] : [`lost: ${reason}`];
    const link = `lost ${records.node[sent]} ${records.peer[sent]} ${records.word[i]}`;
    if ((!labelled.has(link) || isHighlighted(scene, i)) &&
      placeLabel(scene, {texts: [...why, 'lost'], x: x2 + 6, ys: [y2 + 4], reach: 3, colour: 'no'})) labelled.add(link);
    return;
  }
  const once = `${words[0]} ${records.node[sent]} ${records.at[sent]}`; // Label a broadcast only once.
  if (labelled.has(once) && !isHighlighted(scene, i)) return;
  const ends = [[y1, y2], [y2, y1]].map(([from, to]) => [from, Math.sign(to - from)]), room = size.lane - 22;
  /* Try y positions in the gaps between lanes, so that the label covers no state bar. */
  const heights = ends.flatMap(([from, way]) => [.5, .25, .75].map(part => from + way * room * part));
  const xAt = y => x1 + (x2 - x1) * Math.max(0, Math.min(1, (y - y1) / (y2 - y1)));
  for (const text of size.narrow ? words.slice(-1) : words)
    for (const y of heights) {
      const passes = [xAt(y - 8), xAt(y + 8)], label = {texts: [text], ys: [y + 3], reach: 4, colour: messageColour(run, sent)};
      const box = placeLabel(scene, {...label, x: Math.max(...passes) + 1}) ??
        placeLabel(scene, {...label, x: Math.min(...passes) - 1, align: 'right'});
      if (!box) continue;
      scene.hits.push({box, record: i});
      labelled.add(once);
      return;
    }
}

/* Returns the arrival and loss events in `list` whose messages are in flight during the visible time range. */
function visibleArrows(scene, list) {
  const {records, arrows} = scene.run, seen = [];
  for (let k = firstIndexWhere(list, i => records.at[i] >= scene.from); k < list.length; k++) {
    if (records.at[list[k]] > scene.to + arrows.longest) break;
    if (records.at[records.cause[list[k]]] <= scene.to) seen.push(list[k]);
  }
  return seen;
}

/* Draws lost heartbeats and data messages as small crosses at the sender. A cross too close to the previous cross on
 * the same side of the lane is skipped. */
function drawLostMessages(scene, seen) {
  const {g, ink, run} = scene, {records} = run, past = new Map();
  g.strokeStyle = ink.no;
  g.globalAlpha = .6;
  g.lineWidth = 1;
  g.beginPath();
  for (const i of seen) {
    const node = records.node[i], peer = records.peer[i], x = timeToX(scene, records.at[records.cause[i]]);
    const y = laneY(scene, node) + (scene.lanes[peer] > scene.lanes[node] ? 17 : -17);
    if (x < scene.size.left || x < (past.get(y) ?? -9) + 9) continue;
    past.set(y, x);
    addCrossToPath(scene, x + 2, y, 2.5);
    scene.hits.push({box: [x - 3, y - 5, x + 7, y + 5], record: i});
  }
  g.stroke();
  g.globalAlpha = 1;
}

/* Draws heartbeats and data messages as thin lines without arrowheads or labels. */
function drawRoutineMessages(scene, seen) {
  const {g, ink} = scene;
  g.strokeStyle = ink.quiet;
  g.lineWidth = .8;
  g.beginPath();
  for (const i of seen) {
    const [x1, y1, x2, y2] = arrowEnds(scene, i);
    g.moveTo(x1, y1);
    g.lineTo(x2, y2);
    occupyLine(scene, [x1, y1, x2, y2], g.lineWidth);
    scene.hits.push({line: [x1, y1, x2, y2], record: i, weak: true});
  }
  g.stroke();
}

/* Draws a histogram of the messages that each node sends per pixel column. It replaces lines too dense to read. */
function drawMessageHistogram(scene, seen) {
  const {run, size} = scene, {records} = run, width = Math.ceil(size.width);
  const counts = new Uint32Array(width * (run.facts.nodes.length + 1));
  let most = 1;
  for (const i of seen) {
    const sent = records.cause[i], x = Math.floor(timeToX(scene, records.at[sent]));
    if (x < size.left || x >= width) continue;
    most = Math.max(most, ++counts[records.node[sent] * width + x]);
  }
  counts.forEach((count, place) => {
    const node = Math.floor(place / width), height = 2 + 12 * Math.sqrt(count / most);
    if (count && node) fillBox(scene, 'quiet', [place % width, laneY(scene, node) + 12, 1, height]);
  });
}

/* Returns the arrows that can be told apart at this zoom. Almost vertical arrows hide each other, so a view with many of
 * them gets no arrows, and neither does a burst of them that start close together. */
function legibleArrows(scene, seen) {
  const {records, kinds} = scene.run, close = scene.size.span / 75, MOST_IN_VIEW = 40, MOST_IN_BURST = 4, bursts = [];
  const xOf = i => timeToX(scene, records.at[i]), startOf = i => xOf(records.cause[i]), isLit = i => isHighlighted(scene, i);
  // No zoom would separate messages that take no time.
  const isSteep = i => records.kind[i] === kinds.delivered && xOf(i) > startOf(i) && xOf(i) < startOf(i) + close;
  if (seen.length > MANY || seen.filter(isSteep).length > MOST_IN_VIEW) return seen.filter(isLit);
  seen.toSorted((a, b) => records.cause[a] - records.cause[b]).forEach((i, k, sorted) => {
    if (k && startOf(i) - startOf(sorted[k - 1]) < close) bursts.at(-1).push(i);
    else bursts.push([i]);
  });
  return bursts.flatMap(burst => burst.filter(isSteep).length > Math.max(MOST_IN_BURST, burst.length / 3) ? burst.filter(isLit) : burst);
}

/* Draws the arrows, lost messages and, if enabled, routine messages. */
function drawMessages(scene) {
  const {arrows} = scene.run, seen = visibleArrows(scene, arrows.drawn), drawn = legibleArrows(scene, seen), NAMED = 150;
  const rest = scene.routine ? visibleArrows(scene, arrows.rest) : [], hidden = seen.length - drawn.length;
  (rest.length > MANY ? drawMessageHistogram : drawRoutineMessages)(scene, rest);
  drawLostMessages(scene, visibleArrows(scene, arrows.lost));
  if (hidden) addLabel(scene, {texts: [`zoom in to see ${hidden} ${drawn.length ? 'more ' : ''}messages`], align: 'center',
    x: scene.size.left + scene.size.span / 2, ys: [scene.size.height - 4], colour: 'faint'}, FIRST);
  for (const i of drawn) if (!isHighlighted(scene, i)) drawArrow(scene, i);
  for (const i of drawn) if (isHighlighted(scene, i)) drawArrow(scene, i);
  const labelled = new Set(), first = drawn.map(i => [labelPriority(scene, i), i]);
  first.sort((a, b) => b[0] - a[0] || a[1] - b[1]);
  labelLater(scene, () => {
    for (const [, i] of first.slice(0, NAMED))
      if (!scene.story.size || isHighlighted(scene, i)) labelArrow(scene, i, labelled);
  }, LAST);
}

/* ---- the whole plot ---- */

/* Draws the left margin: the title of the fault rows, the nodes' clickable names and the partitions' names. */
function drawLaneNames(scene) {
  const {g, ink, size, run} = scene;
  g.fillStyle = ink.paper;
  g.fillRect(0, 0, size.left - 2, size.height);
  g.textAlign = 'left';
  g.font = PLAIN;
  g.fillStyle = ink.faint;
  /* Label the rows that show faults. Only a run reconstructed from real logs has an `origin`, and it has no
   * scenario. */
  const title = run.facts.origin === undefined ? 'scenario' : 'faults';
  if (run.facts.faults.length && !size.narrow) g.fillText(title, 2, size.faultsTop + 11);
  if (!size.narrow) symptomRows(scene).forEach(({name}, i) => g.fillText(name, 2, symptomRowTop(scene, i) + 12));
  g.fillStyle = ink.ink;
  run.facts.nodes.forEach(({name}, i) => {
    g.font = nameFont(size.narrow);
    let shown = name;
    while (widthOf(g, shown) > size.left - 6) shown = `\u2026${shown.slice(2)}`;
    g.fillText(shown, 2, laneY(scene, i + 1) + 5);
    scene.hits.push({box: [0, laneY(scene, i + 1) - 9, size.left, laneY(scene, i + 1) + 9], say: name, node: i + 1});
  });
  drawPartitionNames(scene);
}

/* Circles the selected event and its causes. Messages get a highlighted arrow instead of a circle. A message that
 * breaks a safety rule is circled anyway, because it may have no arrow. */
function circleCauses(scene) {
  const {g, ink, run, story} = scene, {records, kinds} = run;
  g.strokeStyle = ink.link;
  g.lineWidth = 2.5;
  for (const i of story) {
    const message = [kinds.sent, kinds.delivered, kinds.lost].includes(records.kind[i]);
    if ((message && !(records.flags[i] & EVIDENCE)) || !records.node[i] || records.at[i] < scene.from || records.at[i] > scene.to) continue;
    const x = timeToX(scene, records.at[i]), y = laneY(scene, records.node[i]);
    g.beginPath();
    g.arc(x, y, 9, 0, 7);
    g.stroke();
    occupyAround(scene, x, y, 10.5);
  }
}

/* Draws a labelled vertical line where a safety rule was broken, if that time is in view. */
function drawViolation(scene) {
  const {run, size} = scene, {broken} = run.facts;
  if (!broken || broken.at < scene.from || broken.at > scene.to) return;
  const x = timeToX(scene, broken.at), ys = [];
  for (let y = size.height - 14; y > size.top; y -= 4) ys.push(y);
  const label = {texts: [`broken: ${broken.rule}`], ys, font: BOLD, colour: 'no'};
  scene.rules.push({x, top: AXIS, width: 2.5, colour: 'no'});
  labelLater(scene, () => placeLabel(scene, {...label, x: x - 4, align: 'right', reach: 0}) ??
    placeLabel(scene, {...label, x: x + 4}), FIRST);
}

/* Draws the vertical lines of the focus and the violation, with a gap at each label. */
function drawRules(scene) {
  for (const {x, top, width, colour} of scene.rules) {
    scene.g.fillStyle = scene.ink[colour];
    for (const [from, to] of rangesBetweenLabels(scene, x, top)) scene.g.fillRect(x - width / 2, from, width, to - from);
  }
}

/* Redraws the whole canvas for the visible time range. */
function drawScene(scene) {
  const {g, ink, size} = scene;
  scene.hits = [];
  scene.rules = [];
  clearSurfaces(scene);
  scene.from = xToTime(scene, size.left);
  scene.to = xToTime(scene, size.width);
  g.fillStyle = ink.paper;
  g.fillRect(0, 0, size.width, size.height);
  shadeIdlePeriods(scene);
  drawAxis(scene);
  drawOutages(scene);
  drawFaults(scene);
  drawFocus(scene);
  drawLimit(scene);
  symptomRows(scene).forEach((row, i) => drawSymptomRow(scene, row, symptomRowTop(scene, i)));
  drawLanes(scene);
  drawDiskWrites(scene);
  drawClientCommands(scene);
  drawLogLines(scene);
  drawWaitBrackets(scene);
  drawLedPartitionCounts(scene);
  drawPartitions(scene);
  drawMessages(scene);
  drawEventMarks(scene);
  circleCauses(scene);
  drawViolation(scene);
  writeLabels(scene);
  drawRules(scene);
  drawLaneNames(scene);
}
