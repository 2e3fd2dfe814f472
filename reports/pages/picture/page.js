/* Starts the picture's page and fills in everything around the canvas: the outage's explanation, the causes of the
 * selected record, and the tables. Text is always inserted as text, never as HTML. */

const $ = id => document.getElementById(id);

function element(tag, text, properties = {}) {
  const item = document.createElement(tag);
  if (text !== undefined) item.textContent = text;
  return Object.assign(item, properties);
}

/* ---- causes of the selected record ---- */

/* Returns a record and its causes, at most 40 in all. The search does not go back past a heartbeat or data message. */
function causesOf(run, chosen) {
  const {records, kinds} = run, MOST = 40, found = new Set(), open = [chosen];
  const routine = i => i !== chosen && !(records.flags[i] & ARROW) &&
    (records.kind[i] === kinds.delivered || records.kind[i] === kinds.sent);
  while (open.length && found.size < MOST) {
    const i = open.shift();
    if (i < 0 || found.has(i)) continue;
    found.add(i);
    if (routine(i)) continue;
    open.push(records.besides[i], records.cause[i]);
  }
  return new Set([...found].sort((a, b) => a - b));
}

/* Highlights a record and its causes, and lists them in the "Why?" panel. Pass -1 to clear the selection. */
function selectRecord(scene, chosen) {
  const {run} = scene, {records} = run, x = chosen < 0 ? 0 : xOf(scene, records.at[chosen]);
  scene.chosen = chosen;
  scene.story = chosen < 0 ? new Set() : causesOf(run, chosen);
  $('why').replaceChildren(element('h2',
    chosen < 0 ? 'Why?' : 'Why? Earliest cause first'));
  if (chosen < 0)
    $('why').append(element('p', 'Click an arrow, a band or a mark to see its causes.', {className: 'lead'}));
  else
    $('why').append(makeRecordList(scene, scene.story));
  $('why').scrollTop = $('why').scrollHeight; // The selected record is the last in the list.
  if (chosen >= 0) setCursor(scene, records.at[chosen]);
  if (chosen >= 0 && (x < scene.size.left || x > scene.size.width - 10))
    centre(scene, records.at[chosen]);
  redraw(scene);
}

function makeRecordList(scene, story) {
  const {records, kinds, facts} = scene.run, list = element('ol');
  for (const i of story) {
    const item = element('li', undefined, {className: i === scene.chosen ? 'chosen' : ''});
    item.append(element('time', formatClock(records.at[i])), ' ');
    item.append(element('button', facts.sentences[records.sentence[i]],
      {className: 'link', onclick: () => navigateTo(scene, `record=${i}`)}));
    const campaign = records.kind[i] === kinds.campaign &&
      facts.campaigns.find(({node, at}) => node === records.node[i] && at === records.at[i]);
    if (campaign?.silence) item.lastChild.append(`: ${campaign.silence}`);
    list.append(item);
  }
  return list;
}

/* Fills a list with [{what, text}, ...] items, the form in which `raftsim explain` reports them. */
function fillExplanationList(list, told) {
  list.replaceChildren(...told.map(({what, text}) => {
    const item = element('li');
    item.append(element('b', what), element('span', text));
    return item;
  }));
}

/* ---- the broken rule ---- */

/* Highlights and lists the records that violate the safety rule, and moves the view to the most recent of them. */
function showViolation(scene) {
  const {records, facts} = scene.run, {broken} = facts, {scale} = scene, story = new Set();
  for (let i = 0; i < records.count; i++) if (records.flags[i] & EVIDENCE) story.add(i);
  scene.chosen = -1;
  scene.story = story;
  $('why').replaceChildren(element('h2', `Broken: ${broken.rule}`));
  if (story.size) {
    const told = element('ol', undefined, {className: 'told'});
    fillExplanationList(told, broken.told);
    const words = story.size > 1 ? 'These contradict each other:' : 'The rule was broken here:';
    $('why').append(element('p', words), makeRecordList(scene, story),
      element('h2', 'What led to it'), told);
  } else {
    $('why').append(element('p', facts.gist));
  }
  $('why').scrollTop = 0;
  const back = units => scale.time(scale.place(broken.at) - units * scale.usual);
  const first = [...story].map(i => records.at[i]).find(at => at >= back(40)) ?? broken.at;
  showTimeRange(scene, Math.max(0, Math.min(first, back(15))), broken.at + 2 * scale.usual, false);
  setCursor(scene, broken.at);
}

function campaignRecord(run, campaign) {
  const {records, kinds} = run;
  for (let i = firstIndexWhere(records.at, at => at >= campaign.at); i < records.count; i++) {
    if (records.at[i] > campaign.at) break;
    if (records.kind[i] === kinds.campaign && records.node[i] === campaign.node) return i;
  }
  return -1;
}

/* ---- outages ---- */

/* Returns the index of the longest outage. The startup counts only if there is no other. */
function worstOutage({outages, end}) {
  const length = outage => (outage.end ?? end) - outage.at;
  return outages.reduce((best, outage, i) =>
    outages[best].startup || length(outage) > length(outages[best]) ? i : best, 0);
}

function showOutage(scene, i, glides) {
  const {facts} = scene.run, outage = facts.outages[i], end = outage.end ?? facts.end;
  const first = facts.campaigns.find(campaign => campaign.outage === i);
  const silence = outage.session?.[1] ?? first?.heard ?? first?.at ?? outage.at; // Also show the silence before it.
  const {scale} = scene, from = Math.min(outage.at, silence), span = scale.place(end) - scale.place(from);
  /* Leave room to show the next leader. */
  const after = outage.partitions ? Math.max(span / 8, 2 * scale.usual) : 2 * scale.usual;
  showTimeRange(scene, from, scale.time(scale.place(end) + after), glides);
  const name = outageName(facts, i), told = outage.told ?? facts.partitions?.told ?? [];
  scene.outage = i;
  $('which').textContent = name;
  $('told').textContent = told.length ? `What happened: ${name}` : '';
  fillExplanationList($('story'), told);
  setCursor(scene, outage.at);
}

/* Moves the cursor to `time`, and shows the outage that contains it, if any. */
function showInstant(scene, time, glides) {
  const {outages} = scene.run.facts, has = ({at, end}) => at <= time && time <= (end ?? Infinity);
  const outage = has(outages[scene.outage] ?? {}) ? -1 : outages.findIndex(has), place = scene.scale.place(time);
  if (outage >= 0) showOutage(scene, outage, glides);
  else if (place < scene.view.from || place > scene.view.to) centre(scene, time, glides);
  setCursor(scene, time);
}

/* ---- tables ---- */

/* Fills a table with its first 12 rows, and adds a button that shows the rest. */
function fillTable(scene, body, items, rowOf) {
  const FIRST = 12, add = list => body.append(...list.map(item => {
    const [hash, first, ...cells] = rowOf(item), row = element('tr'), cell = element('td');
    cell.append(element('button', first, {className: 'link', onclick: () => navigateTo(scene, hash)}));
    row.append(cell, ...cells.map(text => element('td', text)));
    return row;
  }));
  add(items.slice(0, FIRST));
  if (items.length <= FIRST) return;
  const more = element('button', `show all ${items.length}`);
  more.onclick = () => {
    more.remove();
    add(items.slice(FIRST));
  };
  body.parentElement.after(more);
}

function writeTables(scene) {
  const {facts} = scene.run, name = node => node ? facts.nodes[node - 1].name : 'none';
  fillTable(scene, $('outages'), facts.outages, outage => [outagePlace(facts, facts.outages.indexOf(outage)),
    formatClock(outage.at),
    origin !== null && outage.end === null ? 'no end is logged' : formatDuration((outage.end ?? facts.end) - outage.at),
    outage.cause || (outage.startup ? 'start-up' : ''), outage.stall ? '' : name(outage.leader)]);
  fillTable(scene, $('campaigns'), facts.campaigns, campaign => {
    const {at, node, term, votes, needs, won, failure, prevote} = campaign;
    return [`record=${campaignRecord(scene.run, campaign)}`, formatClock(at), name(node),
      prevote ? `${term}, pre-vote` : term, `${votes.length} (${needs} needed)`,
      won ? 'won' : FAILURES[failure] ?? (failure || 'unfinished')];
  });
}

/* ---- places: "outage=2", "record=841", "at=2.1s" ---- */

/* Returns the number of the first outage in links: 0 if it is the startup, otherwise 1. */
const firstOutageNumber = ({outages}) => outages[0]?.startup ? 0 : 1;
const outagePlace = (facts, i) => `outage=${i + firstOutageNumber(facts)}`;

/* Parses a duration such as "800ms" into microseconds. Returns null if the text is not a duration. */
function parseDuration(text) {
  const units = {us: 1, '\u00b5s': 1, ms: 1e3, s: 1e6, min: 60e6, h: 3600e6};
  const [, number, unit] = /^(\d+(?:\.\d+)?)\s*([a-z\u00b5]+)$/i.exec(text.trim()) ?? [];
  return number && Object.hasOwn(units, unit) ? Math.round(number * units[unit]) : null;
}

/* Parses a duration or, for real logs, a time of day into microseconds since the run began. Returns null on failure. */
function parseTime(text) {
  const [, hour, minute, second = 0] = /^(\d\d?):(\d\d)(?::(\d\d(?:\.\d+)?))?$/.exec(text.trim()) ?? [];
  if (hour && origin !== null) {
    const DAY = 864e5, after = (hour * 60 + Number(minute)) * 6e4 + second * 1e3 - origin % DAY;
    return (after < 0 ? after + DAY : after) * 1e3;
  }
  return parseDuration(text);
}

/* Shows a place such as "outage=2". Returns false if there is no such place. */
function goTo(scene, place, glides) {
  const {facts, records} = scene.run, [what, value = ''] = place.split('='), number = Number(value);
  const time = what === 'at' ? parseTime(value) : null;
  pause(scene);
  if (what === 'outage' && value && facts.outages[number - firstOutageNumber(facts)]) showOutage(scene, number - firstOutageNumber(facts), glides);
  else if (what === 'record' && value && number in records.at) selectRecord(scene, number);
  else if (time !== null) showInstant(scene, Math.min(time, facts.end), glides);
  else return false;
  return true;
}

/* Shows a place and puts it into the URL, so that the user can copy a link to it. */
function navigateTo(scene, place) {
  if (goTo(scene, place)) setUrlFragment(place);
}

/* Jumps to the time in `text`, or else to the next record whose sentence contains all its words. */
function searchRecords(scene, text) {
  const {records, facts} = scene.run, wanted = text.toLowerCase().split(/\s+/).filter(Boolean);
  if (parseTime(text) !== null) return navigateTo(scene, `at=${text.replace(/\s/g, '')}`);
  const fits = facts.sentences.map(sentence => {
    const words = sentence.toLowerCase().split(/[\s:,()]+/);
    return wanted.length > 0 && wanted.every(start => words.some(word => word.startsWith(start)));
  });
  const found = [];
  for (let i = 0; i < records.count; i++) if (fits[records.sentence[i]]) found.push(i);
  const next = Math.max(0, found.findIndex(i => i > scene.chosen));
  $('found').textContent = found.length ? `${next + 1} of ${found.length}` : 'not found';
  return found.length ? navigateTo(scene, `record=${found[next]}`) : undefined;
}

/* ---- the page ---- */

function readColours(scene) {
  const style = getComputedStyle(document.documentElement);
  scene.ink = new Proxy({}, {
    get: (known, name) => known[name] ??= style.getPropertyValue(`--${name}`).trim(),
  });
}

function layOut(scene, scale = devicePixelRatio || 1) {
  computeLayout(scene, scene.canvas.parentElement.clientWidth);
  for (const [canvas, height] of [[scene.canvas, scene.size.height], [scene.overview, 46]]) {
    canvas.width = Math.round(scene.size.width * scale);
    canvas.height = Math.round(height * scale);
    canvas.style.height = `${height}px`;
    canvas.getContext('2d').setTransform(scale, 0, 0, scale, 0, 0);
  }
}

function showTooltip(scene, hit, x, y) {
  const tip = $('tip'), {run} = scene;
  tip.hidden = !hit;
  scene.canvas.classList.toggle('hit', Boolean(hit));
  if (!hit) return;
  tip.textContent = hit.say ?? run.facts.sentences[run.records.sentence[hit.record]];
  tip.style.left = `${Math.max(0, Math.min(x + 12, scene.size.width - tip.offsetWidth - 4))}px`;
  tip.style.top = `${y + 18}px`;
}

function handleClick(scene, hit, x) {
  const {facts} = scene.run;
  if (hit?.outage !== undefined) return navigateTo(scene, outagePlace(facts, hit.outage));
  if (hit?.node) return pickFaultTarget(scene, hit.node);
  const record = hit?.campaign >= 0 ? campaignRecord(scene.run, facts.campaigns[hit.campaign]) : hit?.record;
  if (record >= 0) return navigateTo(scene, `record=${record}`);
  selectRecord(scene, -1);
  return seek(scene, timeAt(scene, Math.max(x, scene.size.left)));
}

function writeTexts({facts}) {
  $('verdict').textContent = facts.verdict + (facts.joint ?? '').trimEnd();
  $('verdict').className = facts.light ?? (facts.passed ? 'green' : 'red'); // An incident from logs has no `light`.
  $('judged').textContent = facts.judged;
  $('notes').textContent = (facts.notes ?? []).map(note => `Note: ${note.text}`).join(' ');
  $('notes').hidden = !facts.notes?.length;
  fillExplanationList($('objectives'), facts.objectives ?? []);
  for (const word of $('objectives').querySelectorAll('b')) word.className = word.textContent;
  fillExplanationList($('results'), facts.results ?? []);
  $('gist').textContent = facts.gist;
  $('settings').textContent = facts.settings;
  $('replay').textContent = facts.replay;
}

function listenToTools(scene) {
  const {facts} = scene.run, last = facts.outages.length - 1;
  const does = {
    before: () => navigateTo(scene, outagePlace(facts, Math.max(0, scene.outage - 1))),
    after: () => navigateTo(scene, outagePlace(facts, Math.min(last, scene.outage + 1))),
    in: () => zoom(scene, .6),
    out: () => zoom(scene, 1.6),
    whole: () => showTimeRange(scene, 0, facts.end),
  };
  for (const [id, act] of Object.entries(does)) $(id).onclick = act;
  $('shorten').onchange = event => {
    const {from, to} = scene;
    scene.scale.shortened = event.target.checked;
    moveView(scene, scene.scale.place(from), scene.scale.place(to), false);
  };
  $('routine').onchange = event => {
    scene.routine = event.target.checked;
    redraw(scene);
  };
  $('find').onkeydown = event => {
    if (event.key === 'Enter') searchRecords(scene, event.target.value);
  };
  return does;
}

function listenToKeys(scene, does, player) {
  const keys = {
    ArrowLeft: () => pan(scene, -.25), ArrowRight: () => pan(scene, .25), '+': does.in, '=': does.in,
    '-': does.out, 0: does.whole, p: does.before, n: does.after, '/': () => $('find').focus(),
    Escape: () => scene.picked ? pickFaultTarget(scene) : selectRecord(scene, -1), ...player,
  };
  addEventListener('keydown', event => {
    const {key, target} = event, act = keys[key], types = target.matches('[type=search], [type=text]') && key !== 'Escape';
    const presses = key === ' ' && target.matches('button, input, select, summary');
    if (!act || types || presses || event.ctrlKey || event.metaKey || event.altKey) return;
    event.preventDefault();
    act();
  });
}

function listenToDisplayChanges(scene) {
  const refresh = scale => {
    layOut(scene, scale);
    readColours(scene);
    draw(scene);
    drawOverview(scene);
    placeCursor(scene);
  };
  new ResizeObserver(() => {
    if (scene.canvas.parentElement.clientWidth !== scene.size.width) refresh();
  }).observe(scene.canvas.parentElement);
  matchMedia('(prefers-color-scheme: dark)').addEventListener('change', () => refresh());
  addEventListener('beforeprint', () => refresh(3));
  addEventListener('afterprint', () => refresh());
}

async function main() {
  const run = await unpack($('data').textContent), {records, kinds, facts} = run;
  $('data').remove();
  if (!innerWidth) await new Promise(resolve => addEventListener('resize', resolve, {once: true})); // a new frame may have no size yet
  origin = facts.origin ?? null;
  document.documentElement.classList.toggle('hosted', hosted);
  if (hosted) $('notes').before($('results')); // each edit changes them, so they must be in view
  if (facts.kraft) {
    TERM = 'epoch';
    for (const word of document.querySelectorAll('[data-kraft]')) word.textContent = word.dataset.kraft;
  }
  const COMMANDS = [kinds.proposed, kinds.proposal_dropped], commands = [], logged = [];
  const marked = ['campaign', 'voted', 'became_leader', 'crashed', 'started', 'paused', 'resumed',
    'serving', 'disconnected', 'action_begin', 'action_end'].map(name => kinds[name]);
  const marks = [];
  for (let i = 0; i < records.count; i++) {
    if (marked.includes(records.kind[i]) || records.flags[i] & EVIDENCE) marks.push(i);
    if (COMMANDS.includes(records.kind[i])) commands.push(i);
    if (records.kind[i] === kinds.user_log) logged.push(i);
  }
  const canvas = $('picture'), scene = {
    run, marks, commands, logged, canvas, g: canvas.getContext('2d'), overview: $('overview'),
    scale: makeScale(run, marks), events: findEvents(run), lanes: assignLanes(facts), cursor: 0,
    story: new Set(), chosen: -1, routine: false, view: {from: 0, to: 1},
  };
  assignFaultRows(scene);
  readColours(scene);
  layOut(scene);
  writeTexts(run);
  writeTables(scene);
  makeCluster(scene, (from, to) => pickFaultTarget(scene, from, to));
  listenToWhatIf(scene);
  listenToSave(scene);
  listenToKeys(scene, listenToTools(scene), listenToPlayer(scene));
  listenToWheel(scene, canvas);
  listenToPointer(scene, canvas, {
    click: (hit, x) => handleClick(scene, hit, x), hover: (hit, x, y) => showTooltip(scene, hit, x, y),
  });
  listenToOverview(scene);
  listenToDisplayChanges(scene);
  showOutage(scene, worstOutage(facts), false);
  selectRecord(scene, -1);
  if (!goTo(scene, location.hash.slice(1), false) && facts.broken) showViolation(scene);
  addEventListener('hashchange', () => goTo(scene, location.hash.slice(1)));
  draw(scene);
  connectToHost(scene);
  document.documentElement.dataset.ready = Math.round(performance.now());
}
main();
