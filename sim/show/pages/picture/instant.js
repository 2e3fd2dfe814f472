/* Computes the state of the cluster at one instant (clusterAt) and the events that the player steps through
 * (findEvents). A field is undefined if the data embedded in the page does not contain it. */

const PROCESSES = ['not started', 'down', 'blocked', 'runs'], LEFT_OUT = 16;

/* Returns the last item at or before `time` from a sorted list of [time, ...] items. */
const lastAtOrBefore = (list, time) => list[firstIndexWhere(list, item => item[0] > time) - 1];

/* Returns a node's state at `time` in a simulated run. If the node is down or not started, only `process` is set. */
function simulatedNodeState({facts, states}, node, time) {
  const track = states[node], i = firstIndexWhere(track.at, at => at > time) - 1;
  const process = PROCESSES[i < 0 ? 0 : track.status[i] & 3];
  if (process === 'not started' || process === 'down') return {process};
  const state = {process, role: facts.roles[track.role[i]], term: track.term[i], vote: track.vote[i],
    lead: track.lead[i], member: ['not a member', 'learner', ''][track.status[i] >> 2 & 3]};
  if (track.status[i] & LEFT_OUT) return {...state, leftOut: true};
  state.log = {last: track.last[i], term: track.lastTerm[i], commit: track.commit[i]};
  if (facts.nodes[node - 1].timed) state.timer = track.due[i] ? {since: track.since[i], due: track.due[i]} : null;
  return state;
}

const LOGGED_ROLES = {FOLLOWER: 'follower', ISOLATED: 'follower', PRECANDIDATE: 'precandidate',
  CANDIDATE: 'candidate', LEADER: 'leader', CUT_LEADER: 'leader'};

/* Returns a node's state as reconstructed from real logs, which show only roles, terms and some votes. */
function loggedNodeState({facts, records, votes}, node, time) {
  const {lane, terms} = facts.nodes[node - 1], [, number, stoodIn] = lastAtOrBefore(lane, time) ?? [], look = facts.looks[number];
  const role = LOGGED_ROLES[look], voted = votes[node][firstIndexWhere(votes[node], i => records.at[i] > time) - 1];
  if (!role) return {process: {DOWN: 'down', HELD: 'blocked'}[look] ?? 'unknown'};
  const stands = role === 'candidate' || role === 'leader', term = stands ? stoodIn : lastAtOrBefore(terms, time)?.[1];
  const vote = stands ? node : records.term[voted] === term ? records.peer[voted] : undefined;
  return {process: 'runs', role, term: term || undefined, vote};
}

/* Returns the messages in flight as [{sent, part}], where `part` is the fraction of the way travelled. A message that
 * never arrives stays halfway. `sent` is the index of the trace event that sent the message. */
function messagesInFlightAt({records, kinds, flights}, time) {
  const found = flights.endless.filter(sent => records.at[sent] <= time).map(sent => ({sent, part: .5}));
  for (let sent = firstIndexWhere(records.at, at => at >= time - flights.longest); records.at[sent] <= time; sent++) {
    const end = flights.end[sent];
    if (records.kind[sent] !== kinds.sent || end < 0 || records.at[end] <= time) continue;
    const part = (time - records.at[sent]) / (records.at[end] - records.at[sent]);
    found.push({sent, part: records.kind[end] === kinds.lost ? part * .8 : part});
  }
  return found.sort((a, b) => a.sent - b.sent);
}

/* Returns the state at `time`: the nodes, messages in flight, cut links, active faults and unhealthy Kafka
 * partitions. */
function clusterAt(run, time) {
  const {facts} = run, nodeAt = run.states ? simulatedNodeState : loggedNodeState;
  return {
    time,
    nodes: facts.nodes.map(({leads, broker}, i) =>
      ({...nodeAt(run, i + 1, time), leads: broker ? lastAtOrBefore(leads, time)?.[1] ?? 0 : undefined})),
    messages: messagesInFlightAt(run, time),
    cuts: run.cuts.flatMap((changes, from) => lastAtOrBefore(changes, time)?.slice(2).map(to => [from, to]) ?? []),
    faults: facts.faults.filter(({at, end}) => at <= time && (end ?? Infinity) > time),
    partitions: lastAtOrBefore(facts.troubled ?? [], time)?.[1].split('\n') ?? [],
  };
}

/* Returns the first time from `time` on at which a leader works, or null if there is none. */
function nextTimeWithLeader({records, kinds}, time) {
  let found = null;
  for (let i = 0; i < records.count && (found === null || records.at[i] <= found); i++)
    if (records.kind[i] === kinds.serving) found = records.node[i] ? Math.max(time, records.at[i]) : null;
  return found;
}

/* ---- events ---- */

/* Stepping through the run stops at these kinds of trace event, listed from most to least significant. */
const EVENT_KINDS = ['crashed', 'became_leader', 'campaign', 'stepped_down', 'started', 'paused', 'resumed',
  'action_begin', 'serving', 'voted', 'refused', 'broker_fenced', 'broker_unfenced', 'members', 'follows',
  'became_follower', 'term', 'action_end', 'partition_led', 'partition_changed', 'disk_hung', 'transferring',
  'transfer_aborted', 'snapshot_sent', 'snapshot_restored', 'disconnected', 'connected', 'delivered', 'lost'];

/* Returns the stops for stepping through the run, each as [time, ...indexes of trace events]. If several events share
 * an instant, only those of the most significant kind are kept. */
function findEvents({records, kinds}) {
  const ranks = new Uint8Array(256), events = [];
  let best = 0;
  EVENT_KINDS.forEach((name, i) => ranks[kinds[name]] = EVENT_KINDS.length - i);
  for (let i = 0; i < records.count; i++) {
    /* Rank the event "no leader works" lowest, so that its cause at the same instant is shown instead. */
    const kind = records.kind[i], outcome = kind === kinds.serving && !records.node[i];
    const rank = records.flags[i] & EVIDENCE ? EVENT_KINDS.length + 1 : outcome ? 1 : ranks[kind];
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
