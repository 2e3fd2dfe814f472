/* Implements the "What if?" panel, which offers faults for a node or link at the cursor and copies the command that
 * adds one. In the playground, it adds the fault to the scenario instead. */

const shellQuote = text => `'${text.replaceAll("'", "'\\''")}'`;

/* Returns when a new fault should begin. Actions run first within an instant, so if a record exists at `time`, the
 * fault begins 1 microsecond later and leaves that record unchanged. */
function faultTime({records}, time) {
  return records.at[firstIndexWhere(records.at, at => at >= time)] === time ? time + 1 : time;
}

/* Builds a timeline item from the action's example, aimed at the picked node or link. A fault that would outlast the
 * run gets no end. A heal targets everything, because healing one node would not restore its links. */
function buildFault({facts}, offer, {at, lasts, from, to, both}) {
  const name = node => facts.nodes[node - 1].name, fault = {at: formatExactTime(at), do: offer.name, ...offer.example};
  if (!offer.heals) Object.assign(fault, to ? {from: name(from), to: name(to), both} : {[offer.aim]: name(from)});
  if (fault.for) fault.for = lasts && at + lasts <= (facts.whatIf.duration ?? Infinity) ? formatExactTime(lasts) : undefined;
  return fault;
}

/* Returns the actions that would affect the picked node or link at the cursor. */
function applicableActions(scene, {from, to}) {
  const {facts} = scene.run, {nodes, faults} = clusterAt(scene.run, scene.cursor), {role, member} = nodes[from - 1];
  const suitsNode = ({aim, brokers, voters, heals}) => heals ? faults.length > 0
    : role && (!brokers || facts.nodes[from - 1].broker) && (!voters || !member) && (aim !== 'to' || role !== 'leader');
  return facts.whatIf.offers.filter(offer => offer.aim === 'from' ? to : !to && suitsNode(offer));
}

function addFault(scene, offer) {
  const {run} = scene, {whatIf} = run.facts, length = $('lasts').value.trim(), lasts = parseDuration(length);
  const at = faultTime(run, scene.cursor);
  $('command').textContent = '';
  if (length && !lasts) return setText($('copied'), 'Enter a duration such as 800ms or 5s, or leave it empty for a fault that never ends.');
  if (at > run.facts.end || at >= (whatIf.duration ?? Infinity)) return setText($('copied'), 'The run is over at this point. Move the cursor back.');
  const fault = buildFault(run, offer, {...scene.picked, at, lasts, both: $('both').checked});
  if (!hosted) return copyCommand(whatIf, offer, fault);
  const endless = 'for' in fault && !fault.for, endsEarly = run.facts.end < (whatIf.duration ?? 0);
  setCursor(scene, at); // This makes the new picture open with the fault in effect.
  return postToHost({fault, endless, cutShort: endsEarly && 'for' in fault && (endless || at + lasts > run.facts.end)});
}

async function copyCommand(whatIf, offer, fault) {
  const command = `${whatIf.command} --set ${shellQuote(`timeline[${whatIf.position}]=${JSON.stringify(fault)}`)}`;
  const then = `plots this run with "${offer.name}" added (${offer.help}).`;
  $('command').textContent = command;
  $('command').scrollIntoView({block: 'nearest'});
  try {
    await navigator.clipboard.writeText(command);
    return setText($('copied'), `Copied. Run it where you ran raftsim. It ${then}`);
  } catch {
    getSelection().selectAllChildren($('command'));
    return setText($('copied'), `Copy this command. It ${then}`);
  }
}

/* Opens the "What if?" panel for the node `from`, or for its link to `to`. Without either, it closes the panel. */
function pickFaultTarget(scene, from = 0, to = 0) {
  const {nodes, whatIf} = scene.run.facts;
  if (!whatIf || (!from && !scene.picked)) return;
  if (from) pause(scene);
  scene.picked = from ? {from, to} : null;
  highlightInRing(scene.ring, from, to);
  $('whatif').hidden = !from;
  $('command').textContent = $('copied').textContent = '';
  if (!from) return;
  $('asked').textContent = `What if a fault began at ${formatClock(scene.cursor)}?`;
  $('target').replaceChildren(...nodes.map(({name}, i) => element('option',
    i + 1 === from ? name : `the link from ${nodes[from - 1].name} to ${name}`, {value: i + 1 === from ? 0 : i + 1})));
  $('target').value = to;
  $('both').parentElement.hidden = !to;
  $('offers').replaceChildren(...applicableActions(scene, scene.picked).map(offer =>
    element('button', offer.heals ? `${offer.name} all` : offer.name, {title: offer.help, onclick: () => addFault(scene, offer)})));
  if (!to && !clusterAt(scene.run, scene.cursor).nodes[from - 1].role)
    setText($('copied'), `${nodes[from - 1].name} is not running at this instant. Move the cursor to add a fault to this node.`);
  $('whatif').scrollIntoView({block: 'nearest'});
}

function listenToWhatIf(scene) {
  const {whatIf} = scene.run.facts;
  if (!whatIf) return;
  $('lasts').value = formatExactTime(whatIf.lasts);
  $('target').onchange = event => pickFaultTarget(scene, scene.picked.from, Number(event.target.value));
  $('close').onclick = () => pickFaultTarget(scene);
}
