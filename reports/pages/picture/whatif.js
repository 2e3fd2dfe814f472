/* Implements the "What if?" panel, which offers faults to inject into a node or link at the time cursor. Choosing a
 * fault copies a raftsim command that reruns the scenario with that fault. In the playground, the fault is added to the
 * scenario instead. */

const shellQuote = text => `'${text.replaceAll("'", "'\\''")}'`;

/* Returns the start time for a fault added at `time`. If an event happens at exactly `time`, the fault starts 1
 * microsecond later: faults run first within an instant, and would otherwise change that event. */
function faultStartTime({records}, time) {
  return records.at[firstIndexWhere(records.at, at => at >= time)] === time ? time + 1 : time;
}

/* Builds the timeline entry that applies the offered action to the picked node or link. A heal gets no target and so
 * heals everything, because healing one node would not restore its links. */
function buildFault({facts}, offer, {at, lasts, from, to, both}) {
  const name = node => facts.nodes[node - 1].name, fault = {at: formatExactTime(at), do: offer.name, ...offer.example};
  if (!offer.heals) Object.assign(fault, to ? {from: name(from), to: name(to), both} : {[offer.aim]: name(from)});
  if (fault.for) fault.for = lasts ? formatExactTime(lasts) : undefined;
  return fault;
}

/* Returns the actions that would affect the picked node or link at the time cursor. */
function applicableActions(scene, {from, to}) {
  const {facts} = scene.run, {nodes, faults} = clusterAt(scene.run, scene.cursor), {role, member} = nodes[from - 1];
  const suitsNode = ({aim, brokers, voters, heals}) => heals ? faults.length > 0
    : role && (!brokers || facts.nodes[from - 1].broker) && (!voters || !member) && (aim !== 'to' || role !== 'leader');
  return facts.whatIf.offers.filter(offer => offer.aim === 'from' ? to : !to && suitsNode(offer));
}

/* Builds the offered fault at the time cursor, and sends it to the playground. Outside the playground, copies a command
 * that reruns the scenario with it. Shows a message instead if the duration is invalid or the run is over. */
function addFault(scene, offer) {
  const {run} = scene, {whatIf} = run.facts, length = $('lasts').value.trim(), lasts = parseDuration(length);
  const at = faultStartTime(run, scene.cursor);
  $('command').textContent = '';
  if (length && !lasts) return setText($('copied'), 'Enter a duration such as 800ms or 5s, or leave it empty for a fault that never ends.');
  if (at > run.facts.end || at >= (whatIf.duration ?? Infinity)) return setText($('copied'), 'The run is over at this point. Move the cursor back.');
  const fault = buildFault(run, offer, {...scene.picked, at, lasts, both: $('both').checked});
  if (!inPlayground) return copyCommand(whatIf, offer, fault);
  const endless = 'for' in fault && !fault.for;
  /* The playground reruns the scenario and keeps the time cursor, so move the cursor to where the fault begins. */
  setCursor(scene, at);
  return postToPlayground({fault, endless});
}

/* Shows the raftsim command that plots the run with the fault added, and copies it to the clipboard. If copying fails,
 * selects the command for the user to copy. */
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

/* Opens the "What if?" panel for the link between `from` and `to`, or for the node `from` if `to` is 0. Closes the
 * panel if `from` is 0. */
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

/* Prepares the "What if?" panel, in which the user adds a fault to the run: fills in the default duration, and connects
 * the target menu and the close button. */
function setUpAddFaultPanel(scene) {
  const {whatIf} = scene.run.facts;
  if (!whatIf) return;
  $('lasts').value = formatExactTime(whatIf.lasts);
  $('target').onchange = event => pickFaultTarget(scene, scene.picked.from, Number(event.target.value));
  $('close').onclick = () => pickFaultTarget(scene);
}
