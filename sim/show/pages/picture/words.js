/* Formats times and builds the labels of the plot. Most label functions return several wordings, from longest to
 * shortest, and the caller draws the first that fits. Descriptions of single events are not built here: raftsim embeds
 * them in the page. */

function formatDuration(us) {
  const [unit, name] = us >= 18e9 ? [3.6e9, 'h'] : us >= 999.5e6 ? [60e6, 'min'] : us >= 999.5e3 ? [1e6, 's'] : [1e3, 'ms'];
  const size = us / unit;
  return `${+size.toFixed(size < 10 ? 2 : size < 100 ? 1 : 0)} ${name}`;
}

/* Formats a time as scenarios and URLs accept it, such as "2.090123s". */
const formatExactTime = us => `${(us / 1e6).toFixed(6).replace(/\.?0+$/, '')}s`;

/* For a run reconstructed from real logs, this is the wall-clock time at which the run begins, in ms since 1970 and
 * always a whole second. It is null for a simulated run, whose times count from 0. */
let origin = null;

/* The word for a Raft term in labels. page.js sets it to "epoch" for Kafka. */
let TERM = 'term';

/* Formats a time as a UTC time of day, such as "02:13:25.402". */
function timeOfDay(us, decimals) {
  const second = new Date(origin + Math.floor(us / 1e6) * 1e3).toISOString().slice(11, 19);
  const rest = String(Math.floor(us % 1e6)).padStart(6, '0').slice(0, decimals);
  return decimals ? `${second}.${rest}` : second;
}

const formatClock = us => origin === null ? `${(us / 1e6).toFixed(4)} s` : timeOfDay(us, 3);

/* Formats a time for a table, cut to milliseconds as in the timeline. */
const formatRowTime = us => origin === null ? `${(Math.floor(us / 1e3) / 1e3).toFixed(3)} s` : timeOfDay(us, 3);

/* Formats a time for the axis: seconds for a simulated run, or the time of day for real logs. */
const axisLabel = (us, decimals) => origin === null ? `${(us / 1e6).toFixed(decimals)} s` : timeOfDay(us, decimals);

/* Spells out the terminal's short words for a run that broke no rule. */
const plainVerdict = words => words
  .replace(/(^|; )safe(?=,| \()/, '$1no safety rule was broken')
  .replace(/, (Raft is )?live(?=,)/, (_, raft) => `, a ${raft ? 'Raft ' : ''}leader was elected whenever possible`);

/* Removes references to the scenario file, which only the playground shows. */
const withoutLineNumbers = words => inPlayground || origin !== null ? words :
  words.replace(/ \((?:lines? \d[\d, and]*|(?:(?:timeline|chaos)\[\d+\][, and]*)+)\)/g, '');

/* Real logs may show a campaign and its result, but not its votes. */
const areVotesUnknown = ({votes, needs, won}) => origin !== null && (!votes.length || (won && votes.length < needs));

/* Maps raftsim's reasons for a failed campaign to the wording in the candidate's label. */
const FAILURES = {'log older': 'its log lacks entries', 'priority lower': 'its priority is lower'};

/* Returns wordings of the votes that a candidate got and needed, roughly from longest to shortest. */
function campaignLabels({facts}, campaign) {
  const {node, prevote, term, votes, voters, needs, won, failure} = campaign, MANY = 5;
  if (areVotesUnknown(campaign)) return prevote ? ['asks for pre-votes', 'pre-vote'] : ['asks for votes', 'vote'];
  const others = votes.filter(voter => voter !== node).map(voter => facts.nodes[voter - 1].name);
  const from = !others.length ? 'only its own'
    : `its own + ${others.length < MANY ? others.join(' + ') : `${others.length} others`}`;
  const wins = won && !prevote, share = voters ? `${votes.length} of ${voters}` : `gets ${votes.length}`;
  const count = `gets ${votes.length}, needs ${needs}`, end = won || !failure ? '' : ` (${FAILURES[failure] ?? failure})`;
  return [`${prevote ? 'asks for pre-votes' : 'asks for votes'} in ${TERM} ${term}: ${count}, ${from}${end}`,
    `${TERM} ${term}: ${count}, ${from}${end}`, `${count}, ${from}${end}`, `${count}${end}`,
    ...wins ? [`wins ${TERM} ${term}`] : end ? [`${share}${end}`] : [], count, ...wins ? ['wins'] : [], share];
}

/* Returns wordings for the bar that shows a node's state `look`, such as 'LEADER'. Some states have none. */
function stateBarLabels(run, look, term, campaign) {
  const controller = run.facts.partitions?.controller;
  switch (look) {
  case 'LEADER':
    return controller ? [`controller (leads ${TERM} ${term})`, 'controller', 'leads'] : [`leads ${TERM} ${term}`, 'leads'];
  case 'CUT_LEADER':
    return [`believes that it leads ${TERM} ${term}, but no majority follows`,
      `still believes that it leads ${TERM} ${term}`, 'believes that it leads', 'no majority'];
  case 'CANDIDATE':
  case 'PRECANDIDATE': return campaign ? campaignLabels(run, campaign) : [];
  case 'HELD': return ['blocked'];
  case 'ABSENT': return ['unknown: not in the logs', 'unknown'];
  case 'ISOLATED': return origin === null ? [] : ['has no leader'];
  case 'DOWN': return ['down'];
  default: return [];
  }
}

/* Maps raftsim's reasons for refusing a vote to the label of the reply, worded as the voter would say it. */
const REFUSALS = {
  'log older': 'your log lacks entries', 'voted already': 'I voted already', 'knows a leader': 'I have a leader',
  'leader lease': 'my leader is alive', priority: 'your priority is lower', 'term older': 'your term is over',
};

const messageName = ({facts, records}, sent) => facts.messages[records.message[sent]].replaceAll('_', ' ');

/* Returns whether this delivered message made the receiver follow the sender. */
function madeReceiverFollow({records, kinds}, arrival) {
  for (let i = arrival + 1; i < records.count && records.cause[i] === arrival; i++)
    if (records.kind[i] === kinds.follows) return true;
  return false;
}

/* Returns whether this delivered message made a leader step down, by carrying a higher term. */
function deposedReceiver(run, arrival) {
  const {records, kinds} = run;
  for (let i = arrival + 1; i < records.count && records.cause[i] === arrival; i++)
    if (records.kind[i] === kinds.term)
      return simulatedNodeState(run, records.node[i], records.at[i] - 1).role === 'leader';
  return false;
}

/* Returns whether this reply answers a message of an earlier term, which its sender ignored. */
function answersEarlierTerm({records, kinds}, sent) {
  const request = records.cause[sent];
  return records.kind[request] === kinds.delivered && records.term[request] < records.term[sent];
}

/* Returns the labels for a delivered message, worded from the sender's point of view. */
function messageLabels(run, arrival) {
  const {facts, messages, records} = run, sent = records.cause[arrival];
  const message = records.message[sent], no = records.flags[sent] & REJECT;
  const why = facts.words[records.word[sent]], term = `${TERM} ${records.term[sent]}`;
  if (facts.messages[message].endsWith('_reply') && deposedReceiver(run, arrival))
    return [`step down: I am in ${term}`, `step down: ${term}`, 'step down'];
  switch (message) {
  case messages.vote: return ['vote for me?'];
  case messages.prevote: return ['would you vote for me?', 'would you?'];
  case messages.vote_reply:
  case messages.prevote_reply: return no ? [why ? `no: ${(REFUSALS[why] ?? why).replace('term', TERM)}` : 'no', 'no'] : ['yes'];
  case messages.timeout_now: return ['take over'];
  case messages.append: return [madeReceiverFollow(run, arrival) ? 'I lead' : 'new entries'];
  case messages.heartbeat: return ['I lead'];
  case messages.begin_epoch: return ['I lead'];
  case messages.end_epoch: return ['I resign'];
  case messages.metadata_fetch: return ['fetch'];
  case messages.metadata_fetch_reply: return [no ? 'I do not lead your epoch' : 'fetch reply', no ? 'no' : 'reply'];
  case messages.append_reply: return answersEarlierTerm(run, sent) ? [`no: I am in ${term}`, 'no'] : [no ? 'no' : 'stored'];
  default: return [messageName(run, sent)];
  }
}

/* Returns a name such as "outage 2 of 3". Each kind of outage is numbered separately, and the startup is not
 * counted. */
function outageName({outages, partitions}, i) {
  const kindOf = outage => outage.story ? 'broker event' : outage.stall ? "producers' stall" : outage.partitions ? 'partition outage'
    : partitions?.controller ? 'controller outage' : 'outage';
  const alike = outages.filter(outage => !outage.startup && kindOf(outage) === kindOf(outages[i]));
  return outages[i].startup ? 'start-up' : `${kindOf(outages[i])} ${alike.indexOf(outages[i]) + 1} of ${alike.length}`;
}

/* An outage of real logs brings its `length` in words, because its start may be an estimate. */
function outageLength(facts, {at, end, length, partitions}) {
  const bound = end === null ? 'at least ' : partitions > 1 ? 'up to ' : '';
  return length ?? bound + formatDuration((end ?? facts.end) - at);
}

/* Returns the wordings of an outage that have its cause, and those that have only its length. */
function outageLabels(run, outage) {
  const {end, cause, partitions, stall, state} = outage;
  if (outage.story) return {causes: [outage.fenced ? `${cause} for ${outageLength(run.facts, outage)}` : cause], lengths: [cause]};
  /* If real logs show no end of the outage, state no duration: a node whose log is missing may have become leader. */
  if (origin !== null && end === null) return {causes: [`${cause}; no leader is logged after it`], lengths: ['no leader is logged']};
  const long = outageLength(run.facts, outage);
  const many = partitions > 1 ? `${partitions} partitions` : 'a partition';
  /* A stall ends with the partition's first acknowledgement, so a single producer may wait longer. */
  if (stall) return {causes: [`${cause} for ${long}`], lengths: [`writes stalled for ${long}`, long]};
  if (state) return {causes: [`${cause} (${long})`], lengths: [`${state} for ${long}`, long]};
  const what = partitions ? `${many} without a working leader for ${long}` : `${long} without a working leader`;
  const causes = cause ? [`${what}: ${cause}`, `${cause} (${long})`] : [];
  if (cause && partitions > 1) causes.push(cause); // Their own rows give the lengths.
  return {causes, lengths: [what, `no leader for ${long}`, long]};
}
