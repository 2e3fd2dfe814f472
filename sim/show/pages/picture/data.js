'use strict';
/* Decodes the run that sim/show/browser/ packs into the page: a JSON summary (`facts`), the trace events (`records`)
 * and the nodes' states. page.js calls unpackRun. A trace event is identified by its index in the arrays of `records`.
 * Times are microseconds since the run began. */

const REJECT = 1, PREVOTE = 2, ARROW = 4, EVIDENCE = 8, OWN_WRITE = 16;

async function inflate(base64) {
  const text = atob(base64);
  const packed = new Uint8Array(text.length);
  for (let i = 0; i < text.length; i++) packed[i] = text.charCodeAt(i);
  const stream = new Blob([packed]).stream().pipeThrough(new DecompressionStream('deflate'));
  return new Uint8Array(await new Response(stream).arrayBuffer());
}

/* Returns a function that reads the next varint: 7 bits per byte, lowest first, with the top bit clear in the last
 * byte. */
function varintReader(bytes, offset) {
  return () => {
    let number = 0;
    for (let unit = 1; ; unit *= 128) {
      const byte = bytes[offset++];
      number += (byte & 127) * unit;
      if (byte < 128) return number;
    }
  };
}

/* Decodes a signed number whose sign is stored in the lowest bit. */
const decodeSigned = number => number % 2 ? (1 - number) / 2 : number / 2;

/* Builds a typed array from `read(i)`. This loop is several times faster than Type.from. */
function makeTypedArray(Type, count, read) {
  const items = new Type(count);
  for (let i = 0; i < count; i++) items[i] = read(i);
  return items;
}

/* Reads `count` trace events into one array per field. `next` returns the next number of the packed data. */
function readTraceEvents(next, count) {
  const column = (Type, read) => makeTypedArray(Type, count, read);
  let time = 0;
  const back = i => {
    const distance = decodeSigned(next());
    return distance ? i - distance : -1;
  };
  return {
    count,
    at: column(Float64Array, () => time += next()),
    kind: column(Uint8Array, next),
    node: column(Uint16Array, next),
    peer: column(Uint16Array, next),
    message: column(Uint8Array, next),
    term: column(Float64Array, next),
    flags: column(Uint8Array, next),
    word: column(Uint16Array, next),
    sentence: column(Uint32Array, next),
    cause: column(Int32Array, back),
    besides: column(Int32Array, back),
    entry: column(Float64Array, next),
  };
}

/* Reads each node's state changes into one array per field. It also derives the array `since`: the time at which the
 * node's election timer was last set. */
function readStates(next, {states: count, nodes}, records) {
  const plain = Type => makeTypedArray(Type, count, next), node = plain(Uint16Array);
  const summed = read => {
    let sum = 0;
    return makeTypedArray(Float64Array, count, i => sum = (i && node[i - 1] === node[i] ? sum : 0) + read());
  };
  const change = () => decodeSigned(next()), at = summed(next).map(after => (after ? records.at[after - 1] : 0) + next());
  const all = {at, status: plain(Uint8Array), role: plain(Uint8Array), vote: plain(Uint16Array), lead: plain(Uint16Array),
    term: summed(change), due: summed(change), last: summed(change), lastTerm: summed(change), commit: summed(change),
    since: at.slice()};
  for (let i = 1; i < count; i++)
    if (node[i] === node[i - 1] && all.due[i] === all.due[i - 1]) all.since[i] = all.since[i - 1];
  return arrayByNode(nodes, id => Object.fromEntries(Object.entries(all).map(([name, column]) =>
    [name, column.subarray(firstIndexWhere(node, other => other >= id), firstIndexWhere(node, other => other > id))])));
}

/* Builds an array indexed by node number. Nodes are numbered from 1, so index 0 stands for no node. */
const arrayByNode = (nodes, make) => Array.from({length: nodes.length + 1}, (_, node) => make(node));

/* Finds when each message between nodes stopped being in flight. In the result, `end` maps a send event to its first
 * arrival or loss event. `endless` lists the messages that neither arrived nor were lost. `longest` is the longest time
 * in flight. */
function findMessageFlights(records, kinds) {
  const flights = {end: new Int32Array(records.count).fill(-1), endless: [], longest: 0};
  for (let i = records.count - 1; i >= 0; i--) {
    const kind = records.kind[i], sent = records.cause[i];
    if (!records.node[i] || !records.peer[i]) continue; // Skip messages to and from clients.
    if ((kind === kinds.delivered || kind === kinds.lost) && sent >= 0) flights.end[sent] = i;
    else if (kind === kinds.sent && flights.end[i] < 0) flights.endless.push(i);
    else if (kind === kinds.sent) flights.longest = Math.max(flights.longest, records.at[flights.end[i]] - records.at[i]);
  }
  return flights;
}

/* Returns, for each node number, the indexes of the trace events in which that node voted for a candidate. */
function findVotes(records, kinds, nodes) {
  const votes = arrayByNode(nodes, () => []);
  for (let i = 0; i < records.count; i++)
    if (records.kind[i] === kinds.voted && records.peer[i]) votes[records.node[i]].push(i);
  return votes;
}

/* Splits message arrivals and losses into those drawn as arrows (`drawn`) and all others (`rest`), each in time order.
 * `lost` lists the losses within `rest`. `longest` is the longest time that a message was in flight. */
function findArrows(records, kinds) {
  const arrows = {drawn: [], rest: [], lost: [], longest: 0};
  for (let i = 0; i < records.count; i++) {
    const kind = records.kind[i], sent = records.cause[i];
    if ((kind !== kinds.delivered && kind !== kinds.lost) || sent < 0) continue;
    if (!records.node[i] || !records.peer[i]) continue; // Skip messages to and from clients.
    arrows.longest = Math.max(arrows.longest, records.at[i] - records.at[sent]);
    const drawn = records.flags[sent] & ARROW;
    (drawn ? arrows.drawn : arrows.rest).push(i);
    if (!drawn && kind === kinds.lost) arrows.lost.push(i);
  }
  return arrows;
}

/* Returns the completed disk writes in order of completion, and the duration of the longest. */
function findDiskWrites(records, kinds) {
  const writes = {done: [], longest: 0};
  for (let i = 0; i < records.count; i++) {
    if (records.kind[i] !== kinds.durable || records.cause[i] < 0) continue;
    writes.longest = Math.max(writes.longest, records.at[i] - records.at[records.cause[i]]);
    writes.done.push(i);
  }
  return writes;
}

/* Returns the leader whose messages a candidate received but ignored before campaigning, because the candidate's term
 * was newer. Returns 0 if there is no such leader. */
function ignoredLeader({records, kinds, messages}, {node, heard, at}) {
  const leaders = [messages.append, messages.heartbeat, messages.snapshot, messages.begin_epoch];
  for (let i = firstIndexWhere(records.at, time => time > heard); i < records.count && records.at[i] < at; i++)
    if (records.kind[i] === kinds.delivered && records.node[i] === node && leaders.includes(records.message[i]))
      return records.peer[i];
  return 0;
}

/* Returns the waiting periods to mark in the plot: each candidate's wait before it campaigned, and each wait for a
 * broker's session to expire. */
function findWaitingPeriods(run) {
  const {facts} = run, name = node => facts.nodes[node - 1].name, last = [], waits = [];
  for (const campaign of facts.campaigns) {
    const {node, at, heard, why, silence} = campaign, before = last[node];
    last[node] = campaign;
    if (heard !== null) {
      const leader = ignoredLeader(run, campaign);
      waits.push({node, from: heard, to: at, silence,
        words: leader ? `in a newer ${facts.kraft ? 'epoch' : 'term'}, ignores ${name(leader)} for` : 'hears no leader for'});
    } else if (why === 'earlier term failed' && before && !before.won) {
      waits.push({node, from: before.at, to: at, words: 'no majority: asks again after'});
    }
  }
  for (const {session} of facts.outages)
    if (session) waits.push({node: session[0], from: session[1], to: session[2], words: 'no heartbeat reaches the controller for'});
  return waits.sort((a, b) => a.to - b.to);
}

const indexByName = names => Object.fromEntries(names.map((name, i) => [name, i]));

/* Decodes the packed run, and derives the lists that the picture draws from: arrows, disk writes, messages in flight,
 * cut links and waiting periods. */
async function unpackRun(base64) {
  const bytes = await inflate(base64), line = bytes.indexOf(10);
  const facts = JSON.parse(new TextDecoder().decode(bytes.subarray(0, line)));
  const kinds = indexByName(facts.kinds), messages = indexByName(facts.messages);
  const next = varintReader(bytes, line + 1), records = readTraceEvents(next, facts.count);
  const run = {facts, kinds, messages, records, arrows: findArrows(records, kinds),
    writes: findDiskWrites(records, kinds), flights: findMessageFlights(records, kinds),
    cuts: arrayByNode(facts.nodes, node => facts.cuts?.filter(([, from]) => from === node) ?? [])};
  if (facts.states === undefined) { // A run reconstructed from real logs has no node states.
    run.votes = findVotes(records, kinds, facts.nodes);
    /* A message with no logged arrival or loss may still have arrived, so do not show it as in flight for ever. */
    run.flights.endless = [];
  } else {
    run.states = readStates(next, facts, records);
    run.logTerms = arrayByNode(facts.nodes, node => facts.logTerms.filter(([, owner]) => owner === node));
  }
  return Object.assign(run, {waits: findWaitingPeriods(run)});
}

/* Returns the index of the first item that satisfies `fits`, by binary search. All later items must satisfy it too. */
function firstIndexWhere(list, fits) {
  let low = 0, high = list.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (fits(list[middle])) high = middle;
    else low = middle + 1;
  }
  return low;
}
