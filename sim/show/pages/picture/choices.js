/* Decides what the user can do to a target at the time cursor, and turns a choice into a change of the scenario.
 * A target is a node {from}, a link {from, to}, or a message {from, to, sent}, where `sent` is its send event.
 * A choice is {label, help, action, repairs}, where `action` is a timeline entry without its time. */

const messageTarget = ({records}, sent) => ({from: records.node[sent], to: records.peer[sent], sent});
const nodeName = ({facts}, node) => facts.nodes[node - 1].name;
const offerNamed = ({facts}, wanted) => facts.whatIf.offers.find(({name}) => name === wanted);

const choiceOf = ({name, help, example}, keys) => ({label: name, help, action: {do: name, ...example, ...keys}});

/* `node` is a name or a role, as in a scenario. */
function nodeChoice(offer, node) {
  const choice = choiceOf(offer, {[offer.aim]: node});
  return offer.name === 'propose' ? {...choice, label: 'write', action: {...choice.action, count: undefined}} : choice;
}

/* Returns true if the fault was aimed at the link between the two nodes, in either direction. */
const hitsLink = ({from, to}, a, b) => (from.includes(a) && to.includes(b)) || (from.includes(b) && to.includes(a));

/* Returns the repairs that change the node's membership. A node may refuse to start after it has lost its disk, as etcd
 * does; it must be removed first. */
function membershipRepairs(run, {time, nodes, faults}, node) {
  const latest = run.facts.faults.findLast(({action, at, nodes: hit}) =>
    ['add-node', 'remove-node', 'wipe', 'destroy'].includes(action) && at <= time && hit.includes(node));
  if (!latest || latest.action === 'add-node') return [];
  const choice = (label, action, help) => [{label, help, action: {do: action, node: nodeName(run, node)}, repairs: true}];
  if (latest.action === 'remove-node') return choice('add back', 'add-node', 'adds the node to the cluster again, as a voter');
  const staysDown = nodes[node - 1].process === 'down' && !faults.some(fault => fault.nodes.includes(node));
  return staysDown && offerNamed(run, 'remove-node')
    ? choice('remove, to add it back', 'remove-node', 'a node that has lost its disk must join as a new member') : [];
}

/* Returns the repairs that suit the target's state. */
function repairChoices(run, cluster, {from, to}) {
  const {nodes, cuts, faults} = cluster, membership = to ? [] : membershipRepairs(run, cluster, from);
  const name = nodeName(run, from), own = faults.filter(fault => fault.nodes.includes(from));
  const ends = repair => ({action}) => offerNamed(run, repair).ends.includes(action), crash = own.find(ends('restart'));
  const isCut = cuts.some(cut => cut.includes(from) && (!to || cut.includes(to)));
  const repairs = to ? [[isCut || faults.some(fault => hitsLink(fault, from, to)), 'repair', 'heal', [name, nodeName(run, to)]]] : [
    [nodes[from - 1].process === 'down' && (crash || !(own.length || membership.length)), crash ? 'start' : 'restart', 'restart',
      crash?.id && crash.nodes.length === 1 ? `same-as:${crash.id}` : name],
    [own.some(ends('resume')), 'resume', 'resume', name],
    [isCut, 'reconnect', 'reconnect', name],
    [own.some(fault => ends('heal')(fault) && !fault.to.length && !['restart', 'resume', 'reconnect'].some(repair => ends(repair)(fault))),
      'heal', 'heal', name],
  ];
  return [...repairs.filter(([suits]) => suits).map(([, label, action, node]) => ({...choiceOf(offerNamed(run, action), {node}), label, repairs: true})),
    ...membership];
}

/* Returns the choice that starts the node that last crashed or stopped, with that `node`, or undefined. */
function latestStartChoice(run, cluster) {
  return cluster.faults.filter(({action}) => offerNamed(run, 'restart').ends.includes(action))
    .flatMap(({nodes}) => nodes).filter(node => cluster.nodes[node - 1].process === 'down')
    .flatMap(node => repairChoices(run, cluster, {from: node}).map(choice => ({...choice, node}))).findLast(({label}) => label === 'start');
}

function faultChoices(run, {nodes}, {from, to}) {
  const {whatIf: {offers}, nodes: plans} = run.facts, {role, member} = nodes[from - 1];
  if (to) return offers.filter(({aim}) => aim === 'from').map(offer => choiceOf(offer, {from: nodeName(run, from), to: nodeName(run, to)}));
  const hasLeader = nodes.some(node => node.role === 'leader');
  const suits = ({aim, brokers, voters, heals}) => role && aim !== 'from' && !heals &&
    (!brokers || plans[from - 1].broker) && (!voters || !member) && (aim !== 'to' || (role !== 'leader' && hasLeader));
  return offers.filter(suits).map(offer => nodeChoice(offer, nodeName(run, from)));
}

function choicesFor(run, time, target) {
  const cluster = clusterAt(run, time);
  /* A new address affects all links to its node, so a heal of that node alone does not end it. */
  const repairs = !target.to && cluster.faults.some(({nodes, to}) => nodes.includes(target.from) && to.length);
  const healAll = {...choiceOf(offerNamed(run, 'heal')), label: 'heal all', repairs};
  return [...repairChoices(run, cluster, target), ...faultChoices(run, cluster, target), ...cluster.faults.length ? [healAll] : []];
}

/* Returns the start time for an action added at `time`. If an event happens at exactly `time`, the action starts 1
 * microsecond later: actions run first within an instant, and would otherwise change that event. */
function actionStartTime({records}, time) {
  return records.at[firstIndexWhere(records.at, at => at >= time)] === time ? time + 1 : time;
}

/* Returns the top-level keys to set so that the run goes on for long enough after `time`. null removes a key. */
function keysToExtendRun({facts: {whatIf, end}}, time) {
  const needed = time + 2 * whatIf.lasts;
  if (!whatIf.until && needed <= (whatIf.duration ?? end)) return {};
  return {duration: `${Math.ceil(Math.max(needed, end, whatIf.duration) / 1e6)}s`, ...whatIf.until && {until: null}};
}

/* Returns the change that adds the action at `at`: a timeline entry, edits that a file needs first, keys to
 * set, and the time at which the effect shows. A fault without `lasts` has no end. */
function changeToAdd(run, action, at, lasts = null) {
  const length = action.for && lasts, entry = {at: formatExactTime(at), ...action, for: length ? formatExactTime(length) : undefined};
  return {at, showsAt: at, entry, edits: run.facts.whatIf.edits, keys: keysToExtendRun(run, at + (length ?? 0))};
}

/* The network decides a message's fate when it is sent, so the fault covers that moment. The page's times are rounded
 * up to microseconds. */
function changeToDropMessage(run, {from, to, sent}) {
  const {facts, records} = run, {action} = choiceOf(offerNamed(run, 'drop'),
    {from: nodeName(run, from), to: nodeName(run, to), both: false, kinds: [facts.messages[records.message[sent]]]});
  return {...changeToAdd(run, action, Math.max(0, records.at[sent] - 1), 2), showsAt: records.at[sent]};
}
