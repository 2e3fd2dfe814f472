/* Starts the page that shows one run, and fills in everything around the canvas: the outage's explanation, the causes
 * of the selected event, and the tables. Text is never inserted as HTML. */

const $ = id => document.getElementById(id);

/* Creates an HTML element with this text and these properties. */
function element(tag, text, properties = {}) {
  const item = document.createElement(tag);
  if (text !== undefined) item.textContent = text;
  return Object.assign(item, properties);
}

/* ---- causes of the selected event ---- */

/* Returns a trace event and its direct and indirect causes, at most 40 events in all. The search does not follow the
 * causes of heartbeats or data messages. */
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

/* Highlights a trace event and its causes, and lists them in the "Why?" panel. Pass -1 to clear the selection.
 * Selecting an event also moves the time cursor to it. */
function selectEvent(scene, chosen) {
  const {run} = scene, {records} = run, x = chosen < 0 ? 0 : timeToX(scene, records.at[chosen]);
  scene.chosen = chosen;
  scene.story = chosen < 0 ? new Set() : causesOf(run, chosen);
  $('why').replaceChildren(element('h2',
    chosen < 0 ? 'Why?' : 'Why? Earliest cause first'));
  if (chosen < 0)
    $('why').append(element('p', 'Click an arrow, a band or a mark to see its causes.', {className: 'lead'}));
  else
    $('why').append(makeEventList(scene, scene.story));
  if (run.facts.whatIf && records.kind[chosen] === run.kinds.delivered && run.flights.end[records.cause[chosen]] === chosen)
    $('why').append(element('button', 'Drop this message', {id: 'drop', onclick: () => dropMessage(scene, records.cause[chosen])}));
  $('why').scrollTop = $('why').scrollHeight; // Scroll to the selected event, which is listed last.
  if (chosen >= 0) setCursor(scene, records.at[chosen]);
  if (chosen >= 0 && (x < scene.size.left || x > scene.size.width - 10))
    centreViewOn(scene, records.at[chosen]);
  redraw(scene);
}

/* Returns an HTML list of the trace events whose indexes are in `story`, each with its time and a link to it. */
function makeEventList(scene, story) {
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

/* Fills an HTML list from `told`, an array of {what, text} as in the JSON of `raftsim explain`. */
function fillExplanationList(list, told) {
  list.replaceChildren(...told.map(({what, text}) => {
    const item = element('li'), words = element('span');
    words.append(...withoutLineNumbers(text).split(/(\d m?s\b)/).map((part, i) => i % 2 ? element('data', part) : part));
    item.append(element('b', what), words);
    return item;
  }));
}

/* Shows the page's timeline, or hides it if it has no rows. A click on a row's time shows that moment. */
function showTimeline(scene, heading, rows) {
  $('told').textContent = rows.length ? heading : '';
  fillTimeline(scene, $('story'), rows);
  showFurtherOutage(scene, rows);
}

/* Returns the index of the longest stall that is longer than the selected outage and apart from it, or -1. */
function furtherOutageIndex({outage, run: {facts}}) {
  const length = ({at, end}) => (end ?? facts.end) - at, own = facts.outages[outage];
  const isApart = ({at, end}) => at > (own.end ?? facts.end) || (end ?? facts.end) < own.at;
  const others = facts.outages.filter(other => other.stall && other.told.length && isApart(other) && length(other) > length(own));
  return facts.outages.indexOf(others.sort((a, b) => length(b) - length(a))[0]);
}

/* Explains a longer stall that the verdict's timeline leaves out. */
function showFurtherOutage(scene, shown) {
  const {facts} = scene.run, other = shown === facts.timeline && facts.outages[furtherOutageIndex(scene)];
  $('also').parentElement.hidden = !other;
  if (!other) return;
  $('also-told').textContent = `Also: ${outageLabels(scene.run, other).causes[0]}`;
  const toldUntil = Math.max(...shown.map(({what}) => parseTime(what) ?? 0).filter(time => time < other.at)), isNew = ({what}) => (parseTime(what) ?? Infinity) > toldUntil;
  fillTimeline(scene, $('also'), other.told.filter(row => isNew(row) && !shown.some(({text}) => text === row.text)));
}

function fillTimeline(scene, list, rows) {
  fillExplanationList(list, rows);
  list.classList.toggle('of-logs', origin !== null);
  rows.forEach(({text, rows: leftOut}, i) => leftOut && list.children[i].lastChild.replaceChildren(
    element('button', text, {className: 'link', title: 'Show them', onclick: () => {
      fillTimeline(scene, list, rows.flatMap((row, k) => k === i ? leftOut : row));
      list.children[i].querySelector('button')?.focus({preventScroll: true});
    }})));
  for (const label of list.querySelectorAll('b')) {
    const time = parseTime(label.textContent);
    if (time !== null) label.replaceChildren(element('button', label.textContent, {className: 'link', onclick: () => showRowTime(scene, time)}));
  }
}

/* A row's time is cut to milliseconds, so this moves the time cursor to the last event in that millisecond. The
 * timeline stays, although the time may lie in another outage. */
function showRowTime(scene, time) {
  const [at = 0] = lastAtOrBefore(scene.events, time + 999) ?? [];
  seek(scene, Math.max(at, time));
  keepCursorInView(scene);
  scrollToPicture(scene);
}

/* ---- safety violations ---- */

const opensOnViolation = ({broken, focus}) => broken && (!focus || (focus.lost ?? focus.at) === broken.at);

/* Highlights and lists the trace events that violate a safety rule, and moves the view to the time of the violation. */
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
    $('why').append(element('p', words), makeEventList(scene, story),
      element('h2', 'What led to it'), told);
  } else {
    $('why').append(element('p', facts.findings));
  }
  $('why').scrollTop = 0;
  const back = units => scale.time(scale.place(broken.at) - units * scale.usual);
  const first = [...story].map(i => records.at[i]).find(at => at >= back(40)) ?? broken.at;
  showTimeRange(scene, Math.max(0, Math.min(first, back(15))), broken.at + 2 * scale.usual, false);
  setCursor(scene, broken.at);
}

/* Returns the index of the trace event that began the campaign, or -1. */
function findCampaignEvent(run, campaign) {
  const {records, kinds} = run;
  for (let i = firstIndexWhere(records.at, at => at >= campaign.at); i < records.count; i++) {
    if (records.at[i] > campaign.at) break;
    if (records.kind[i] === kinds.campaign && records.node[i] === campaign.node) return i;
  }
  return -1;
}

/* ---- outages ---- */

/* Returns the index of the longest outage. The startup election is chosen only if the run has no other outage. */
function longestOutageIndex({outages, end}) {
  const length = outage => (outage.end ?? end) - outage.at;
  return outages.reduce((best, outage, i) =>
    outages[best].startup || length(outage) > length(outages[best]) ? i : best, 0);
}

const brokerEvents = ({outages}) => outages.filter(({story}) => story);

/* Shows a time range. If the limit begins in it, the view includes the limit's end, unless that would squeeze the range. */
function showWithLimit(scene, from, to, glides) {
  const {scale, run: {facts: {limit, end}}} = scene, width = until => scale.place(until) - scale.place(from);
  const isNear = limit && from <= limit.at && limit.at <= to && limit.end <= end && width(limit.end) < 1.5 * width(to);
  showTimeRange(scene, from, isNear ? Math.max(to, limit.end) : to, glides);
}

/* Moves the view and the time cursor to outage `i`, and shows its name and explanation. `glides` animates the move. */
function showOutage(scene, i, glides) {
  const {facts} = scene.run, outage = facts.outages[i], end = outage.end ?? facts.end;
  const first = facts.campaigns.find(campaign => campaign.outage === i);
  /* Begin the view when the controller last heard from the lost broker, or the first candidate from a leader. If
   * neither is known, use the first campaign. The view never begins after the outage does. */
  const lastHeard = outage.session?.[1] ?? first?.heard ?? first?.at ?? outage.at;
  const {scale} = scene, from = Math.min(outage.at, lastHeard), span = scale.place(end) - scale.place(from);
  /* Leave room to show the next leader. */
  const after = outage.partitions ? Math.max(span / 8, 2 * scale.usual) : 2 * scale.usual;
  showWithLimit(scene, from, scale.time(scale.place(end) + after), glides);
  const name = outageName(facts, i);
  scene.outage = i;
  $('which').textContent = name;
  $('before').disabled = i === 0;
  $('after').disabled = i === facts.outages.length - 1;
  if (isOutageOfVerdict(facts, i)) showVerdictTimeline(scene);
  else if (outage.story) showTimeline(scene, 'What happened to the brokers', brokerEvents(facts).map(({at, story}) => ({what: formatClock(at), text: story})));
  else showTimeline(scene, `What happened: ${name}`, outage.told ?? []);
  setCursor(scene, outage.at);
}

/* Returns the index of the outage that is the period, or else overlaps it most, and the overlap. That is negative if
 * they are apart. */
function nearestOutage(facts, period) {
  const overlaps = facts.outages.map(({at, end}) => Math.min(end ?? facts.end, period.end) - Math.max(at, period.at));
  const same = facts.outages.findIndex(({at, end}) => at === period.at && (end ?? facts.end) === period.end);
  const nearest = same >= 0 ? same : overlaps.reduce((best, overlap, i) => overlap > overlaps[best] ? i : best, 0);
  return [nearest, overlaps[nearest]];
}

/* Returns true if the verdict is about outage `i`, and its timeline has a row in that outage. */
function isOutageOfVerdict(facts, i) {
  const [nearest, overlap] = facts.timeline?.length ? nearestOutage(facts, facts.subject) : [], {at, end} = facts.outages[i];
  const isInOutage = time => time !== null && at - 1000 <= time && time <= (end ?? facts.end);
  return i === nearest && overlap >= 0 && facts.timeline.some(({what}) => isInOutage(parseTime(what)));
}

const showVerdictTimeline = scene => showTimeline(scene, 'What happened', scene.run.facts.timeline);

/* Widens a period to include all faults. A short wait means little without them. */
const withFaults = (period, {faults}) => faults.reduce(
  ({at, end}, fault) => ({at: Math.min(at, fault.at), end: Math.max(end, fault.end ?? fault.at)}), period);

/* Returns true if the outage is an election that would be too small to read in a view of the whole period. A
 * period that is about several elections or a loss of data must be seen whole. */
function isSliverOf({scale}, outage, focus) {
  const width = ({at, end}) => scale.place(end) - scale.place(at);
  return !focus.aboutElections && !focus.lost && !outage.startup && !outage.stall && outage.end !== null &&
    outage.end > focus.at && outage.at < focus.end && width(outage) < width(focus) / 3;
}

/* Shows the period that the page's text is about, with the explanation of the outage that overlaps it most. */
function showSubject(scene) {
  const {scale, run: {facts}} = scene, {subject, focus, outages} = facts, period = focus ?? subject;
  const [nearest, overlap] = nearestOutage(facts, subject), outage = outages[nearest];
  showOutage(scene, nearest, false);
  if (!focus && outage.at <= subject.at && subject.end <= (outage.end ?? facts.end)) return;
  if (focus && isSliverOf(scene, outage, focus)) return;
  const {at, end} = overlap < 0 && hasPassed(facts) ? withFaults(period, facts) : period;
  const from = overlap < 0 ? at : Math.min(at, outage.session?.[1] ?? outage.at);
  const shifted = (time, units) => scale.time(scale.place(time) + units * scale.usual);
  showWithLimit(scene, Math.max(0, shifted(from, -4)), shifted(Math.min(end, facts.end), 4), false);
  const [{startup, end: started}] = outages; // A sliver of the start-up would seem to belong to the period.
  if (startup && started !== null && started < from)
    moveView(scene, Math.max(scene.view.from, (scale.place(started) + scale.place(from)) / 2), scene.view.to, false);
  const spansOthers = outages.some(other => other.end !== null && other.end > period.at && other.end < outage.at);
  if (overlap < 0 || spansOthers || (outage.startup && outage.end !== null && outage.end < period.end)) $('which').textContent = 'verdict';
  if (overlap < 0) showVerdictTimeline(scene);
  setCursor(scene, focus?.lost ?? period.at);
}

/* Shows the periods together, with a margin. */
function showPeriods(scene, periods) {
  const {scale, run: {facts}} = scene;
  const from = scale.place(periods.reduce((first, {at}) => Math.min(first, at), facts.end));
  const to = scale.place(periods.reduce((last, {end}) => Math.max(last, end ?? facts.end), 0)), margin = Math.max((to - from) / 12, scale.usual);
  showTimeRange(scene, Math.max(0, scale.time(from - margin)), Math.min(facts.end, scale.time(to + margin)), false);
}

/* Nothing went wrong, so this shows what followed the start-up: faults, nodes that joined, and the partitions' leaders. */
function showCalmRun(scene, startup) {
  const {faults, nodes, looks, end} = scene.run.facts;
  const joins = nodes.map(({lane}) => lane.find(([, look]) => looks[look] !== 'ABSENT'));
  const changes = [...joins, ...partitionRows(scene).map(row => row.changes[0])].filter(Boolean).map(([at]) => ({at, end}));
  const later = [...changes, ...faults].filter(({at}) => at > startup.end);
  if (!later.length) return;
  showPeriods(scene, [startup, ...later]);
  $('which').textContent = 'no outage after start-up';
  setCursor(scene, faults.at(-1)?.at > startup.end ? faults.at(-1).at : end);
}

/* Chooses the first view. Real logs have no subject, and show their longest outage or all events of their brokers. */
function showOpeningView(scene) {
  const {facts} = scene.run, {outages} = facts;
  if (facts.subject) showSubject(scene);
  else showOutage(scene, longestOutageIndex(facts), false);
  const shown = outages[scene.outage], further = !facts.focus && facts.subject && outages[furtherOutageIndex(scene)];
  if (shown.story) showPeriods(scene, brokerEvents(facts));
  else if (further) showPeriods(scene, [shown, further]);
  else if (facts.subject && !facts.focus && hasPassed(facts) && outages.length === 1 && shown.end !== null) showCalmRun(scene, shown);
  // Nothing has happened at time 0, and etcd has yet to shorten its first timeouts.
  if (facts.subject && !inPlayground && !scene.cursor) setCursor(scene, outages[0].end ?? facts.end);
}

/* Moves the time cursor to `time`, and shows the outage that contains that time, if any. */
function showInstant(scene, time, glides) {
  const {outages} = scene.run.facts, has = ({at, end}) => at <= time && time <= (end ?? Infinity);
  const outage = has(outages[scene.outage] ?? {}) ? -1 : outages.findIndex(has), place = scene.scale.place(time);
  if (outage >= 0) showOutage(scene, outage, glides);
  else if (place < scene.view.from || place > scene.view.to) centreViewOn(scene, time, glides);
  setCursor(scene, time);
}

/* ---- tables ---- */

/* Fills a table with its first 12 rows, and adds a button that shows the rest. */
function fillTable(scene, body, items, rowOf) {
  const FIRST = 12, add = list => body.append(...list.map(item => {
    const [hash, first, ...cells] = rowOf(item), row = element('tr'), cell = element('td');
    const onclick = () => {
      navigateTo(scene, hash);
      scrollToPicture(scene);
    };
    cell.append(element('button', first, {className: 'link', onclick}));
    row.append(cell, ...cells.map(text => element('td', text)));
    if (cells.length === 1) row.lastChild.colSpan = body.parentElement.rows[0].cells.length - 1;
    return row;
  }));
  body.replaceChildren();
  body.parentElement.nextElementSibling?.remove();
  add(items.slice(0, FIRST));
  if (items.length <= FIRST) return;
  const more = element('button', `show all ${items.length}`);
  more.onclick = () => {
    more.remove();
    add(items.slice(FIRST));
  };
  body.parentElement.after(more);
}

/* Returns a row for each outage. Partitions that lost their leaders together get a row for each next leader. */
function outageRows(facts) {
  return facts.outages.flatMap((outage, i) => (outage.handovers ?? [outage]).map(part => [
    outage.at, outageFragment(facts, i), formatRowTime(outage.at),
    outage.story && !outage.fenced ? '' : origin !== null && part.end === null ? 'no end is logged' : outageLength(facts, {...part, at: outage.at}),
    part.cause || (outage.startup ? 'start-up' : ''), outage.stall || outage.story ? '' : facts.nodes[part.leader - 1]?.name ?? 'none']));
}

/* Returns a row for each wait and each period of failed requests. The words have the length of a wait; its bar may be
 * longer, because it merges waits that overlap. */
function waitRows(facts) {
  return (facts.symptoms ?? []).filter(row => !repeatsOutages(row, facts)).flatMap(({name, shapes}) => shapes
    .filter(({at, end}) => end > at && !facts.outages.some(outage => outage.stall && outage.at === at && end - outage.end < (end - at) / 100))
    .map(({at, end, words}) => [at, `at=${at}us`, formatRowTime(at), name === 'failed' ? `${words}, until ${formatRowTime(end)}` : words]));
}

function fillOutageAndCampaignTables(scene) {
  const {facts} = scene.run, name = node => node ? facts.nodes[node - 1].name : 'none';
  fillTable(scene, $('outages'), [...outageRows(facts), ...waitRows(facts)].sort(([a], [b]) => a - b), row => row.slice(1));
  $('campaigns').closest('section').hidden = Boolean(facts.timeline); // Only real logs have no timeline with the votes.
  fillTable(scene, $('campaigns'), facts.timeline ? [] : facts.campaigns, campaign => {
    const {at, node, term, votes, needs, won, failure, prevote} = campaign;
    return [`record=${findCampaignEvent(scene.run, campaign)}`, formatClock(at), name(node),
      prevote ? `${term}, pre-vote` : term, areVotesUnknown(campaign) ? 'not logged' : `${votes.length} (${needs} needed)`,
      won ? 'won' : FAILURES[failure] ?? (failure || 'unfinished')];
  });
}

function fillChecks({facts: {checks = []}}) {
  $('checks').closest('section').hidden = !checks.length;
  $('checks').replaceChildren(...checks.map(({result, name, meaning, wanted, got}) => {
    const row = element('tr');
    row.append(...[result, name, wanted, got].map(words => element('td', words)));
    row.cells[1].append(element('small', meaning));
    return row;
  }));
}

/* ---- navigation by URL fragments such as "outage=2", "record=841" or "at=2.1s" ---- */

/* Returns the N of the link "outage=N" to the first outage: 0 if that is the startup election, otherwise 1. */
const firstOutageNumber = ({outages}) => outages[0]?.startup ? 0 : 1;
const outageFragment = (facts, i) => `outage=${i + firstOutageNumber(facts)}`;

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

/* Shows the outage, event or time that a URL fragment such as "outage=2" names. Returns false if it does not exist. It
 * pauses playback in either case. */
function showFragment(scene, place, glides) {
  const {facts, records} = scene.run, [what, value = ''] = place.split('='), number = Number(value);
  const time = what === 'at' ? parseTime(value) : null;
  pause(scene);
  if (what === 'outage' && value && facts.outages[number - firstOutageNumber(facts)]) showOutage(scene, number - firstOutageNumber(facts), glides);
  else if (what === 'record' && value && number in records.at) selectEvent(scene, number);
  else if (time !== null) showInstant(scene, Math.min(time, facts.end), glides);
  else return false;
  return true;
}

/* Jumps to a target such as "outage=2" and puts it into the URL, so that the user can copy a link to it. */
function navigateTo(scene, place) {
  if (showFragment(scene, place)) setUrlFragment(place);
}

/* The links below the picture may be so far down that their effect would not be seen. */
function scrollToPicture({canvas}) {
  const {top, height} = canvas.getBoundingClientRect();
  if (inPlayground || top < document.querySelector('.player').offsetHeight || top + height > innerHeight)
    canvas.scrollIntoView({block: inPlayground ? 'nearest' : 'start'});
}

/* Returns the indexes of the trace events whose description has the words of `text`. A word matches the start of a
 * word, but a node's name matches only that node. The words must come in their order, and are taken as a phrase if
 * any event has that phrase. */
function findSearchMatches({facts, records}, text) {
  const split = words => words.toLowerCase().split(/[\s:,;()]+/).filter(Boolean), wanted = split(text);
  const names = new Set(facts.nodes.map(({name}) => name.toLowerCase())), sentences = facts.sentences.map(split);
  const fits = (word = '', start) => names.has(start) ? word.replace(/('s|\.)$/, '') === start : word.startsWith(start);
  const inOrder = words => words.reduce((next, word) => next + (next < wanted.length && fits(word, wanted[next])), 0) === wanted.length;
  const asPhrase = words => words.some((_, first) => wanted.every((start, i) => fits(words[first + i], start)));
  for (const hasMatch of wanted.length ? [asPhrase, inOrder] : []) {
    const matches = sentences.map(hasMatch), found = [];
    for (let i = 0; i < records.count; i++) if (matches[records.sentence[i]]) found.push(i);
    if (found.length) return found;
  }
  return [];
}

/* If `text` is a time, jumps to that time; a bare number means seconds. Otherwise jumps to the next matching event. */
function jumpToSearchMatch(scene, text) {
  const time = /^\s*\d+(\.\d+)?\s*$/.test(text) && origin === null ? `${text}s` : text;
  if (parseTime(time) !== null) {
    $('found').textContent = parseTime(time) > scene.run.facts.end ? `the run ends at ${formatClock(scene.run.facts.end)}` : '';
    return navigateTo(scene, `at=${time.replace(/\s/g, '')}`);
  }
  const found = findSearchMatches(scene.run, text), next = Math.max(0, found.findIndex(i => i > scene.chosen));
  $('found').textContent = found.length ? `${next + 1} of ${found.length}` : text.trim() && 'not found';
  return found.length ? navigateTo(scene, `record=${found[next]}`) : undefined;
}

/* ---- the page ---- */

/* Resets `scene.ink`, which looks up the page's CSS colour variables by name and caches them. */
function readColours(scene) {
  const style = getComputedStyle(document.documentElement);
  scene.ink = new Proxy({}, {
    get: (known, name) => known[name] ??= style.getPropertyValue(`--${name}`).trim(),
  });
}

/* Recomputes the layout for the available width, and resizes the plot and the overview strip to match. */
function resizeCanvases(scene, scale = devicePixelRatio || 1) {
  computeLayout(scene, scene.canvas.parentElement.clientWidth);
  for (const [canvas, height] of [[scene.canvas, scene.size.height], [scene.overview, 46]]) {
    canvas.width = Math.round(scene.size.width * scale);
    canvas.height = Math.round(height * scale);
    canvas.style.height = `${height}px`;
    canvas.getContext('2d').setTransform(scale, 0, 0, scale, 0, 0);
  }
}

/* Shows the description of the shape `hit` near (x, y), or hides the tooltip if there is no shape. */
function showTooltip(scene, hit, x, y) {
  const tip = $('tip'), {run} = scene;
  tip.hidden = !hit;
  scene.canvas.classList.toggle('hit', Boolean(hit));
  if (!hit) return;
  tip.textContent = hit.say ?? run.facts.sentences[run.records.sentence[hit.record]];
  tip.style.left = `${Math.max(0, Math.min(x + 12, scene.size.width - tip.offsetWidth - 4))}px`;
  tip.style.top = `${y + 18}px`;
}

/* Jumps to the clicked outage or event, or offers faults for the clicked node. Any other click clears the selection,
 * and moves the time cursor to `x`. */
function handleClick(scene, hit, x) {
  const {facts} = scene.run;
  if (hit?.outage !== undefined) return navigateTo(scene, outageFragment(facts, hit.outage));
  if (hit?.node) return openWhatIf(scene, {from: hit.node});
  const record = hit?.campaign >= 0 ? findCampaignEvent(scene.run, facts.campaigns[hit.campaign]) : hit?.record;
  if (record >= 0) return navigateTo(scene, `record=${record}`);
  selectEvent(scene, -1);
  return seek(scene, xToTime(scene, Math.max(x, scene.size.left)));
}

function makeResultTile({what, value, caption}, {keptLeaders}) {
  const tile = element('li');
  tile.append(element('b', keptLeaders && what === 'Failover' ? 'Outage' : what), element('strong', value), element('span', caption));
  return tile;
}

/* Shows the legend's entries for the bars that this run has, each in the colour and height of its bar. */
function fillLegend({facts}) {
  const looks = new Set(facts.nodes.flatMap(({lane}) => lane.map(([, number]) => facts.looks[number])));
  for (const entry of document.querySelectorAll('[data-look]')) {
    const {look} = entry.dataset;
    entry.hidden = !looks.has(look);
    Object.assign(entry.firstChild.style, {background: `var(--${COLOURS[look]})`, height: `${(HEIGHTS[look] ?? BAND) * .6}px`});
  }
}

/* Links back to the table from which this run was opened. */
function showLinkBack({path, title, remark}) {
  const [link, words] = $('linked-from').children;
  Object.assign(link, {href: path, textContent: `\u2190 ${title}`});
  words.textContent = remark;
  $('linked-from').hidden = false;
}

/* Leads with the result of the table's cell. If the run alone has another verdict, what that found wrong follows. */
function showLinkedResult(facts) {
  const {word, light, text} = facts.linkedResult;
  Object.assign($('verdict'), {textContent: word, className: light === 'green' ? 'plain' : light});
  $('judged').textContent = ['PASS', word].includes(facts.verdict) ? text : `${text} In this run, ${facts.judged}.`;
}

function showVerdictAndResults({facts}) {
  if (facts.linkedFrom) showLinkBack(facts.linkedFrom);
  /* Real logs have a summary for a verdict, and no `light`: their `passed` means conclusive, not healthy. */
  const [verdict, ...summary] = facts.verdict.split(/(?<=\.) /);
  $('verdict').textContent = verdict;
  $('verdict').className = facts.light ?? (facts.passed ? 'plain' : 'red');
  $('simulated').textContent = facts.simulated ?? '';
  $('judged').textContent = withoutLineNumbers(plainVerdict(facts.judged)) || summary.join(' ');
  if (facts.linkedResult) showLinkedResult(facts);
  $('notes').textContent = (facts.notes ?? []).map(note => `Note: ${note.text}`).join(' ');
  $('notes').hidden = !facts.notes?.length;
  fillExplanationList($('head'), facts.head ?? []);
  for (const word of $('head').querySelectorAll('b')) word.className = word.textContent;
  if (facts.faults.length && facts.faults.every(({harmless}) => harmless)) $('head').querySelector('.faults')?.replaceChildren('actions');
  $('results').replaceChildren(...[...facts.results ?? [], !inPlayground && facts.wait].filter(Boolean).map(result => makeResultTile(result, facts)));
  $('findings').textContent = withoutLineNumbers(facts.findings).replaceAll('`', '');
  $('findings').hidden = !facts.findings;
  $('settings').textContent = facts.settings;
  $('replay').textContent = facts.replay;
}

/* Rebuilds the time axis for the toolbar's checkboxes. Time is not compressed while a visible message travels. */
function resetScale(scene) {
  scene.routine = $('routine').checked;
  scene.scale = makeScale(scene, $('shorten').checked);
}

/* Connects the toolbar's controls. Returns the buttons' actions by button id, so that keys can trigger them too. */
function listenToToolbar(scene) {
  const goToOutage = way => {
    const {facts} = scene.run;
    navigateTo(scene, outageFragment(facts, Math.max(0, Math.min(facts.outages.length - 1, scene.outage + way))));
  };
  const does = {
    before: () => goToOutage(-1),
    after: () => goToOutage(1),
    in: () => zoom(scene, .6),
    out: () => zoom(scene, 1.6),
    whole: () => showTimeRange(scene, 0, scene.run.facts.end),
  };
  for (const [id, act] of Object.entries(does)) $(id).onclick = act;
  $('shorten').onchange = $('routine').onchange = () => {
    const {from, to} = scene;
    resetScale(scene);
    moveView(scene, scene.scale.place(from), scene.scale.place(to), false);
  };
  $('find').onkeydown = event => {
    if (event.key === 'Enter') jumpToSearchMatch(scene, event.target.value);
    if (event.key === 'Escape') scene.canvas.focus({preventScroll: true});
  };
  $('find').oninput = () => { $('found').textContent = ''; };
  return does;
}

/* Installs the keyboard shortcuts. `does` holds the toolbar's actions, and `player` maps keys to playback actions. */
function listenToKeys(scene, does, player) {
  const keys = {
    ArrowLeft: () => pan(scene, -.25), ArrowRight: () => pan(scene, .25), '+': does.in, '=': does.in,
    '-': does.out, 0: does.whole, p: does.before, n: does.after, '/': () => $('find').focus(),
    Escape: () => scene.picked ? cancelWhatIf(scene) : selectEvent(scene, -1), ...player,
  };
  addEventListener('keydown', event => {
    const {key, target} = event, act = keys[key], types = target.matches('[type=search], [type=text]') && key !== 'Escape';
    const presses = key === ' ' && target.matches('button, input, select, summary');
    if (!act || types || presses || event.ctrlKey || event.metaKey || event.altKey) return;
    event.preventDefault();
    act();
  });
}

/* Redraws the plot when its width or the colour scheme changes, and before and after printing. */
function listenToDisplayChanges(scene) {
  const refresh = scale => {
    resizeCanvases(scene, scale);
    readColours(scene);
    drawScene(scene);
    drawOverview(scene);
    drawClients(scene, scale);
    placeCursorLine(scene);
  };
  new ResizeObserver(() => {
    if (scene.canvas.parentElement.clientWidth !== scene.size.width) refresh();
  }).observe(scene.canvas.parentElement);
  matchMedia('(prefers-color-scheme: dark)').addEventListener('change', () => refresh());
  addEventListener('beforeprint', () => refresh(3));
  addEventListener('afterprint', () => refresh());
}

/* Returns the indexes of the trace events that are drawn in the lanes: marks, client commands and log lines. */
function findMarks({facts, records, kinds}) {
  const COMMANDS = [kinds.proposed, kinds.proposal_dropped], marks = [], commands = [], logged = [];
  const marked = ['campaign', 'voted', 'became_leader', 'crashed', 'started', 'paused', 'resumed',
    'serving', 'disconnected', 'action_begin', 'action_end'].map(name => kinds[name]);
  // A leader may seem to work when a fault ends, although the outage turns out to go on.
  const isInOutage = time => facts.outages.some(({at, end, partitions, story}) => !partitions && !story && at < time && time < (end ?? Infinity));
  for (let i = 0; i < records.count; i++) {
    if (records.kind[i] === kinds.serving && records.node[i] && isInOutage(records.at[i])) continue;
    if (marked.includes(records.kind[i]) || records.flags[i] & EVIDENCE) marks.push(i);
    if (COMMANDS.includes(records.kind[i])) commands.push(i);
    if (records.kind[i] === kinds.user_log) logged.push(i);
  }
  return {marks, commands, logged};
}

/* Replaces everything that depends on the run, and shows its subject. */
function loadRun(scene, run) {
  const {facts} = run;
  pause(scene);
  origin = facts.origin ?? null;
  facts.sentences = facts.sentences.map(withoutLineNumbers);
  TERM = facts.kraft ? 'epoch' : 'term';
  for (const word of document.querySelectorAll('[data-kraft]')) {
    word.dataset.raft ??= word.textContent;
    word.textContent = word.dataset[facts.kraft ? 'kraft' : 'raft'];
  }
  Object.assign(scene, {run, ...findMarks(run), events: findEvents(run), lanes: assignLanes(facts), hits: [], wholeRun: null});
  $('found').textContent = '';
  resetScale(scene);
  assignFaultRows(scene);
  resizeCanvases(scene);
  showVerdictAndResults(run);
  fillLegend(run);
  showClients(scene);
  fillChecks(run);
  fillOutageAndCampaignTables(scene);
  makeCluster(scene, target => openWhatIf(scene, target));
  showOpeningView(scene);
  selectEvent(scene, -1);
}

async function main() {
  document.documentElement.classList.toggle('hosted', inPlayground);
  const run = await unpackRun($('data').textContent), canvas = $('picture');
  const scene = {canvas, g: canvas.getContext('2d'), overview: $('overview')};
  $('data').remove();
  if (!innerWidth) await new Promise(resolve => addEventListener('resize', resolve, {once: true})); // a new frame may have no size yet
  readColours(scene);
  loadRun(scene, run);
  listenToWhatIf(scene);
  listenToDownloadButtons(scene);
  listenToKeys(scene, listenToToolbar(scene), listenToPlayer(scene));
  listenToWheel(scene, canvas);
  listenToPointer(scene, canvas, {
    click: (hit, x) => handleClick(scene, hit, x), hover: (hit, x, y) => showTooltip(scene, hit, x, y),
  });
  listenToOverviewStrip(scene);
  listenToClients(scene);
  listenToDisplayChanges(scene);
  if (!showFragment(scene, location.hash.slice(1), false) && opensOnViolation(run.facts)) showViolation(scene);
  addEventListener('hashchange', () => showFragment(scene, location.hash.slice(1)));
  drawScene(scene);
  if (inPlayground) connectToPlayground(scene);
  document.documentElement.dataset.ready = Math.round(performance.now());
}
main();
