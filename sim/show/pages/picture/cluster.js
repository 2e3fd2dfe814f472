/* Shows the cluster's state at the time cursor as text: a table row per node, then cut links, messages in flight and
 * Kafka partitions. page.js calls makeCluster for each run, and player.js calls showCluster whenever that cursor moves. */

const UNKNOWN = '?';

function setText(item, text) {
  if (item.textContent !== text) item.textContent = text;
}

/* Lists the first `most` items and counts the rest, as in "a, b and 3 more". */
function summarizeList(items, wordsOf, most = 4) {
  const words = items.slice(0, most).map(wordsOf).join(', ');
  return items.length > most ? `${words} and ${items.length - most} more` : words;
}

/* Returns a node's role in words, such as "follows n1". A node without a role gets the state of its process instead.
 * `name` gives the name for a node number. */
function describeRole({process, role, lead, member}, name) {
  if (!role) return process;
  if (process === 'runs' && member === 'learner' && lead) return `learner of ${name(lead)}`;
  const words = process === 'blocked' ? `blocked ${role}` : role === 'follower' && lead ? `follows ${name(lead)}` : role;
  return member ? `${words} (${member})` : words;
}

/* Returns the texts of a node's table cells: role, term, vote, election timer, last log entry and number of partitions
 * led. For a node that is down, all cells but the role are empty. */
function nodeTableCells(state, time, name) {
  const {role, term, vote, timer, log, leads} = state, known = (value, words) => !role ? '' : value === undefined ? UNKNOWN : words();
  return [describeRole(state, name), known(term, () => String(term)), known(vote, () => vote ? name(vote) : ''),
    known(role === 'leader' ? null : timer, () => timer ? formatDuration(timer.due - time) : ''),
    known(log, () => log.last ? `${log.last} / ${log.term}` : 'empty'), role && leads !== undefined ? String(leads) : ''];
}

function describeNode(run, node, time) {
  const state = simulatedNodeState(run, node, time), {role, term, vote, log} = state, name = one => nodeName(run, one);
  return [`${name(node)}: ${describeRole(state, name)}`, role && `${TERM} ${term}`, vote && `voted for ${name(vote)}`,
    log && `last entry ${log.last}, commit index ${log.commit}`].filter(Boolean).join(', ');
}

function describeCutLinks(cuts, name) {
  const all = new Set(cuts.map(String)), both = ([from, to]) => all.has(String([to, from]));
  return summarizeList(cuts.filter(cut => cut[0] < cut[1] || !both(cut)),
    cut => `${name(cut[0])} ${both(cut) ? '\u2194' : '\u2192'} ${name(cut[1])}`, 6);
}

/* Returns a sentence that explains why the table has question marks, or '' if it has none. */
function explainUnknowns({facts, states}, {nodes}) {
  if (!states) return 'Each node is shown in its last logged state. Logs do not show timers, log ends, cut links, heartbeats or every vote.';
  if (nodes.some(({leftOut}) => leftOut))
    return 'This long run keeps timers, logs and heartbeats only around its longest outages and waits.' +
      (inPlayground ? '' : ' Use raftsim explain --at to see them at any other time.');
  return facts.nodes.some(({timed}) => !timed) ? 'A Raft library does not report when its election timer expires.' : '';
}

function showCluster(scene, cluster) {
  const {run, rows} = scene, {facts, records} = run, name = node => facts.nodes[node - 1].name;
  cluster.nodes.forEach((state, i) =>
    nodeTableCells(state, cluster.time, name).forEach((text, column) => setText(rows[i].cells[column + 1], text)));
  const lines = {
    flying: summarizeList(cluster.messages, ({sent}) =>
      `${messageName(run, sent)} ${name(records.node[sent])} \u2192 ${name(records.peer[sent])}`),
    cut: describeCutLinks(cluster.cuts, name),
    faults: summarizeList(cluster.faults, fault => fault.words),
    troubled: cluster.partitions.join('\n'),
    unknown: explainUnknowns(run, cluster),
  };
  for (const [id, text] of Object.entries(lines)) setText($(id), text);
  showRing(scene.ring, run, cluster);
  showLogs(scene, cluster);
  $('log-section').classList.toggle('left-out', !cluster.nodes.some(({log}) => log?.last));
  if (inPlayground) showStartButton(scene, cluster);
}

/* Builds the ring diagram, the logs and the table of nodes. Clicks call `pick` with their target (choices.js). */
function makeCluster(scene, pick) {
  const {facts} = scene.run, COLUMNS = 6;
  scene.ring = makeRing($('ring'), facts, pick);
  scene.rows = facts.nodes.map(({name}, i) => {
    const row = element('tr'), head = element('th', undefined, {scope: 'row'});
    head.append(facts.whatIf ? element('button', name, {className: 'link', onclick: () => pick({from: i + 1})}) : name);
    row.append(head, ...Array.from({length: COLUMNS}, () => element('td')));
    return row;
  });
  $('nodes').replaceChildren(...scene.rows);
  makeLogs(scene, pick);
  $('cluster').classList.toggle('brokers', Boolean(facts.partitions));
  $('cluster').classList.toggle('long-names', facts.nodes.some(({name}) => name.length > 6));
  $('arc').hidden = !facts.nodes.some(({timed}) => timed);
  $('cluster').classList.toggle('simulated', Boolean(facts.whatIf));
}
