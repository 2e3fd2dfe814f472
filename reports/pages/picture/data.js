'use strict';
/* What happened, as sim/show/browser/ packs it: facts, columns of records, columns of states. A record is known by its
 * position; times are microseconds from the start of the run. */

const REJECT = 1, PREVOTE = 2, ARROW = 4, EVIDENCE = 8;

async function inflate(base64) {
  const text = atob(base64);
  const packed = new Uint8Array(text.length);
  for (let i = 0; i < text.length; i++) packed[i] = text.charCodeAt(i);
  const stream = new Blob([packed]).stream().pipeThrough(new DecompressionStream('deflate'));
  return new Uint8Array(await new Response(stream).arrayBuffer());
}

/* Numbers of seven bits a byte, the lowest first; the last byte's highest bit is 0. */
function reader(bytes, offset) {
  return () => {
    let number = 0;
    for (let unit = 1; ; unit *= 128) {
      const byte = bytes[offset++];
      number += (byte & 127) * unit;
      if (byte < 128) return number;
    }
  };
}

/* The sign is in the lowest bit. */
const signed = number => number % 2 ? (1 - number) / 2 : number / 2;

/* Several times faster than Type.from. */
function filled(Type, count, read) {
  const items = new Type(count);
  for (let i = 0; i < count; i++) items[i] = read(i);
  return items;
}

function readColumns(next, count) {
  const column = (Type, read) => filled(Type, count, read);
  let time = 0;
  const back = i => {
    const distance = signed(next());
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
  };
}

/* For each node, columns of what it was from then on. `since`: when its timer was set. */
function readStates(next, {states: count, nodes}, records) {
  const plain = Type => filled(Type, count, next), node = plain(Uint16Array);
  const summed = read => {
    let sum = 0;
    return filled(Float64Array, count, i => sum = (i && node[i - 1] === node[i] ? sum : 0) + read());
  };
  const change = () => signed(next()), at = summed(next).map(after => (after ? records.at[after - 1] : 0) + next());
  const all = {at, status: plain(Uint8Array), role: plain(Uint8Array), vote: plain(Uint16Array), lead: plain(Uint16Array),
    term: summed(change), due: summed(change), last: summed(change), lastTerm: summed(change), since: at.slice()};
  for (let i = 1; i < count; i++)
    if (node[i] === node[i - 1] && all.due[i] === all.due[i - 1]) all.since[i] = all.since[i - 1];
  return byNode(nodes, id => Object.fromEntries(Object.entries(all).map(([name, column]) =>
    [name, column.subarray(firstThat(node, other => other >= id), firstThat(node, other => other > id))])));
}

/* A list whose positions are the numbers of nodes; 0 is nobody's. */
const byNode = (nodes, make) => Array.from({length: nodes.length + 1}, (_, node) => make(node));

/* `end`: for each message between nodes, its first arrival or loss. `endless`: those that have none. */
function findFlights(records, kinds) {
  const flights = {end: new Int32Array(records.count).fill(-1), endless: [], longest: 0};
  for (let i = records.count - 1; i >= 0; i--) {
    const kind = records.kind[i], sent = records.cause[i];
    if (!records.node[i] || !records.peer[i]) continue; // of a client
    if ((kind === kinds.delivered || kind === kinds.lost) && sent >= 0) flights.end[sent] = i;
    else if (kind === kinds.sent && flights.end[i] < 0) flights.endless.push(i);
    else if (kind === kinds.sent) flights.longest = Math.max(flights.longest, records.at[flights.end[i]] - records.at[i]);
  }
  return flights;
}

function findVotes(records, kinds, nodes) {
  const votes = byNode(nodes, () => []);
  for (let i = 0; i < records.count; i++)
    if (records.kind[i] === kinds.voted && records.peer[i]) votes[records.node[i]].push(i);
  return votes;
}

/* Arrows are arrivals and losses, in their order. `lost`: those of the rest. `longest`: how long one
 * was under way at most. */
function findArrows(records, kinds) {
  const arrows = {drawn: [], rest: [], lost: [], longest: 0};
  for (let i = 0; i < records.count; i++) {
    const kind = records.kind[i], sent = records.cause[i];
    if ((kind !== kinds.delivered && kind !== kinds.lost) || sent < 0) continue;
    if (!records.node[i] || !records.peer[i]) continue; // of a client
    arrows.longest = Math.max(arrows.longest, records.at[i] - records.at[sent]);
    const drawn = records.flags[sent] & ARROW;
    (drawn ? arrows.drawn : arrows.rest).push(i);
    if (!drawn && kind === kinds.lost) arrows.lost.push(i);
  }
  return arrows;
}

/* Disk writes, by when they were done. */
function findWrites(records, kinds) {
  const writes = {done: [], longest: 0};
  for (let i = 0; i < records.count; i++) {
    if (records.kind[i] !== kinds.durable || records.cause[i] < 0) continue;
    writes.longest = Math.max(writes.longest, records.at[i] - records.at[records.cause[i]]);
    writes.done.push(i);
  }
  return writes;
}

/* A leader whose messages reached the node, which is in a newer term; 0: none. */
function ignoredLeader({records, kinds, messages}, {node, heard, at}) {
  const leaders = [messages.append, messages.heartbeat, messages.snapshot, messages.begin_epoch];
  for (let i = firstThat(records.at, time => time > heard); i < records.count && records.at[i] < at; i++)
    if (records.kind[i] === kinds.delivered && records.node[i] === node && leaders.includes(records.message[i]))
      return records.peer[i];
  return 0;
}

/* What candidates waited for before they asked, and controllers before they gave a broker up. */
function findWaits(run) {
  const {facts} = run, name = node => facts.nodes[node - 1].name, last = [], waits = [];
  for (const campaign of facts.campaigns) {
    const {node, at, heard, why, silence} = campaign, before = last[node];
    last[node] = campaign;
    if (heard !== null) {
      const leader = ignoredLeader(run, campaign);
      waits.push({node, from: heard, to: at, silence,
        words: leader ? `in a newer ${TERM}, ignores ${name(leader)} for` : 'hears no leader for'});
    } else if (why === 'earlier term failed' && before && !before.won) {
      waits.push({node, from: before.at, to: at, words: 'no majority: asks again after'});
    }
  }
  for (const {session} of facts.outages)
    if (session) waits.push({node: session[0], from: session[1], to: session[2], words: 'no heartbeat reaches the controller for'});
  return waits.sort((a, b) => a.to - b.to);
}

const numbered = names => Object.fromEntries(names.map((name, i) => [name, i]));

async function unpack(base64) {
  const bytes = await inflate(base64), line = bytes.indexOf(10);
  const facts = JSON.parse(new TextDecoder().decode(bytes.subarray(0, line)));
  const kinds = numbered(facts.kinds), messages = numbered(facts.messages);
  const next = reader(bytes, line + 1), records = readColumns(next, facts.count);
  const run = {facts, kinds, messages, records, arrows: findArrows(records, kinds),
    writes: findWrites(records, kinds), flights: findFlights(records, kinds),
    cuts: byNode(facts.nodes, node => facts.cuts?.filter(([, from]) => from === node) ?? [])};
  if (facts.states === undefined) { // logs
    run.votes = findVotes(records, kinds, facts.nodes);
    run.flights.endless = []; // they may have arrived without a line
  } else {
    run.states = readStates(next, facts, records);
  }
  return Object.assign(run, {waits: findWaits(run)});
}

/* The position of the first item that fits, in a list whose items fit from some point on. */
function firstThat(list, fits) {
  let low = 0, high = list.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (fits(list[middle])) high = middle;
    else low = middle + 1;
  }
  return low;
}
