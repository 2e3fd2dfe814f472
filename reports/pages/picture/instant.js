/* The cluster at one instant, from the data alone. What a page does not know is undefined. */

const PROCESSES = ['not started', 'down', 'blocked', 'runs'], LEFT_OUT = 16;

/* The last of [[at, ..], ..] up to that time. */
const latestOf = (list, time) => list[firstThat(list, item => item[0] > time) - 1];

function simulatedNode({facts, states}, node, time) {
  const track = states[node], i = firstThat(track.at, at => at > time) - 1;
  const process = PROCESSES[i < 0 ? 0 : track.status[i] & 3];
  if (process === 'not started' || process === 'down') return {process};
  const state = {process, role: facts.roles[track.role[i]], term: track.term[i], vote: track.vote[i],
    lead: track.lead[i], member: ['not a member', 'learner', ''][track.status[i] >> 2 & 3]};
  if (track.status[i] & LEFT_OUT) return {...state, leftOut: true};
  state.log = {last: track.last[i], term: track.lastTerm[i]};
  if (facts.nodes[node - 1].timed) state.timer = track.due[i] ? {since: track.since[i], due: track.due[i]} : null;
  return state;
}

const LOGGED_ROLES = {FOLLOWER: 'follower', ISOLATED: 'follower', PRECANDIDATE: 'precandidate',
  CANDIDATE: 'candidate', LEADER: 'leader', CUT_LEADER: 'leader'};

/* Logs tell roles, terms and some votes. */
function loggedNode({facts, records, votes}, node, time) {
  const {lane, terms} = facts.nodes[node - 1], [, number, stoodIn] = latestOf(lane, time) ?? [], look = facts.looks[number];
  const role = LOGGED_ROLES[look], voted = votes[node][firstThat(votes[node], i => records.at[i] > time) - 1];
  if (!role) return {process: {DOWN: 'down', HELD: 'blocked'}[look] ?? 'unknown'};
  const stands = role === 'candidate' || role === 'leader', term = stands ? stoodIn : latestOf(terms, time)?.[1];
  const vote = stands ? node : records.term[voted] === term ? records.peer[voted] : undefined;
  return {process: 'runs', role, term: term || undefined, vote};
}

/* [{sent, part}]: how much of its way each has made. One that is held up for good stays half way. */
function messagesAt({records, kinds, flights}, time) {
  const found = flights.endless.filter(sent => records.at[sent] <= time).map(sent => ({sent, part: .5}));
  for (let sent = firstThat(records.at, at => at >= time - flights.longest); records.at[sent] <= time; sent++) {
    const end = flights.end[sent];
    if (records.kind[sent] !== kinds.sent || end < 0 || records.at[end] <= time) continue;
    const part = (time - records.at[sent]) / (records.at[end] - records.at[sent]);
    found.push({sent, part: records.kind[end] === kinds.lost ? part * .8 : part});
  }
  return found.sort((a, b) => a.sent - b.sent);
}

function clusterAt(run, time) {
  const {facts} = run, nodeAt = run.states ? simulatedNode : loggedNode;
  return {
    time,
    nodes: facts.nodes.map(({leads, broker}, i) =>
      ({...nodeAt(run, i + 1, time), leads: broker ? latestOf(leads, time)?.[1] ?? 0 : undefined})),
    messages: messagesAt(run, time),
    cuts: run.cuts.flatMap((changes, from) => latestOf(changes, time)?.slice(2).map(to => [from, to]) ?? []),
    faults: facts.faults.filter(({at, end}) => at <= time && (end ?? Infinity) > time),
    partitions: latestOf(facts.troubled ?? [], time)?.[1].split('\n') ?? [],
  };
}

/* ---- events ---- */

/* The records that a step stops at, the most telling first. */
const TELLING = ['crashed', 'became_leader', 'campaign', 'stepped_down', 'started', 'paused', 'resumed',
  'action_begin', 'serving', 'voted', 'refused', 'broker_fenced', 'broker_unfenced', 'members', 'follows',
  'became_follower', 'term', 'action_end', 'partition_led', 'partition_changed', 'disk_hung', 'transferring',
  'transfer_aborted', 'snapshot_sent', 'snapshot_restored', 'disconnected', 'connected', 'delivered', 'lost'];

/* Of each instant at which something happened: [at, the most telling records of it ..]. */
function findEvents({records, kinds}) {
  const ranks = new Uint8Array(256), events = [];
  let best = 0;
  TELLING.forEach((name, i) => ranks[kinds[name]] = TELLING.length - i);
  for (let i = 0; i < records.count; i++) {
    const kind = records.kind[i], outcome = kind === kinds.serving && !records.node[i]; // "no leader works" hides its cause
    const rank = records.flags[i] & EVIDENCE ? TELLING.length + 1 : outcome ? 1 : ranks[kind];
    const routine = (kind === kinds.delivered || kind === kinds.lost) && !(records.flags[records.cause[i]] & ARROW);
    if (!rank || (routine && !(records.flags[i] & EVIDENCE))) continue;
    const event = events.at(-1), same = event?.[0] === records.at[i];
    if (!same) events.push([records.at[i], i]);
    else if (rank > best) event.splice(1, Infinity, i);
    else if (rank === best) event.push(i);
    best = same ? Math.max(best, rank) : rank;
  }
  return events;
}
