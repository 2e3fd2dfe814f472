/* Implements the "What if?" panel, which offers faults and repairs for a node, link or message (choices.js). In the
 * playground, a choice changes the scenario. Elsewhere, it copies a raftsim command that plots the changed run. */

const shellQuote = text => `'${text.replaceAll("'", "'\\''")}'`;

/* Shows the command and copies it to the clipboard. If copying fails, selects the command for the user to copy. */
async function copyCommand(run, {entry, keys}) {
  const {whatIf} = run.facts, settings = {...keys, [`timeline[${whatIf.position}]`]: JSON.stringify(entry)};
  const command = [whatIf.command, ...Object.entries(settings).map(([key, value]) => `--set ${shellQuote(`${key}=${value}`)}`)].join(' ');
  const then = `plots this run with "${entry.do}" added (${offerNamed(run, entry.do).help}).`;
  $('command').textContent = command;
  $('command').scrollIntoView({block: 'nearest'});
  try {
    await navigator.clipboard.writeText(command);
    return setText($('answer'), `Copied. Run it where you ran raftsim. It ${then}`);
  } catch {
    getSelection().selectAllChildren($('command'));
    return setText($('answer'), `Copy this command. It ${then}`);
  }
}

/* Returns a sentence if a longer duration would not let the run reach `time`, and otherwise ''. */
function whyUnreachable({facts: {broken, end}}, time) {
  return broken && time > end ? `The run stops here, because the rule ${broken.rule} was broken. Move the cursor back.` : '';
}

async function submitChange(scene, change) {
  const {run, picked} = scene;
  if (picked.isBusy) return; // A double click counts once.
  picked.isBusy = true;
  $('command').textContent = $('answer').textContent = '';
  const refusal = whyUnreachable(run, change.at) ||
    await (inPlayground ? enqueueClick(scene, () => changeScenario(scene, change, picked.resumes)) : copyCommand(run, change));
  picked.isBusy = false;
  if (scene.picked !== picked) {
    showRefusal(refusal);
  } else if (refusal) {
    setText($('answer'), refusal);
    $('answer').scrollIntoView({block: 'nearest'});
  }
}

function submitChoice(scene, {action}) {
  const {run, cursor} = scene, length = $('lasts').value.trim(), lasts = parseDuration(length);
  if (action.for && length && !lasts)
    return setText($('answer'), 'Enter a duration such as 800ms or 5s, or leave it empty for a fault that never ends.');
  return submitChange(scene, changeToAdd(run, {...action, ...action.from && {both: $('both').checked}}, actionStartTime(run, cursor), lasts));
}

function offerToDropMessage(scene, target) {
  const {run} = scene;
  $('asked').textContent = run.facts.sentences[run.records.sentence[target.sent]];
  $('about').textContent = describeMessage(run, target.sent);
  $('offers').replaceChildren(element('button', 'drop it', {onclick: () => submitChange(scene, changeToDropMessage(run, target))}),
    element('button', 'link faults', {onclick: () => openWhatIf(scene, {from: target.from, to: target.to})}));
}

/* Returns what the user should know before choosing, or ''. */
function adviceOnChoices({run, cursor}, {from, to}, choices) {
  const {nodes, faults} = clusterAt(run, cursor);
  if (!to) return nodes[from - 1].process === 'not started' ? `${nodeName(run, from)} has not started yet.` : '';
  const affected = [from, to].filter(node => faults.some(fault => fault.nodes.includes(node)));
  return affected.length && choices.some(({label}) => label === 'repair')
    ? `A repair also ends any crash, pause or disk fault of ${affected.map(node => nodeName(run, node)).join(' and ')}.` : '';
}

function offerChoices(scene, target) {
  const {run, cursor} = scene, {from, to = 0} = target, choices = choicesFor(run, cursor, target);
  $('asked').textContent = `What if this happened at ${formatClock(cursor)}?`;
  if (!to) $('about').textContent = describeNode(run, from, cursor);
  $('target').replaceChildren(...run.facts.nodes.map(({name}, i) => element('option',
    i + 1 === from ? name : `link ${nodeName(run, from)} \u2192 ${name}`, {value: i + 1 === from ? 0 : i + 1})));
  $('target').value = to;
  $('lasts').parentElement.hidden = !choices.some(({action}) => action.for);
  $('both').parentElement.hidden = !to;
  $('offers').replaceChildren(...choices.map(choice => element('button', choice.label,
    {title: choice.help, className: choice.repairs ? 'repair' : '', onclick: () => submitChoice(scene, choice)})));
  $('answer').textContent = adviceOnChoices(scene, target, choices);
}

/* Without a `pointer`, the panel goes below the control that has the keyboard's focus. */
function placeBelowPointer(panel, pointer) {
  const GAP = 22, {left, top} = document.activeElement.getBoundingClientRect(), [x, y] = pointer ?? [left, top];
  panel.style.left = `${Math.max(4, Math.min(x - panel.offsetWidth / 2, innerWidth - panel.offsetWidth - 4))}px`;
  panel.style.top = `${y + GAP}px`;
}

/* In the playground, a fault lasts until the user repairs it. */
function resetOptions({lasts}) {
  $('lasts').value = inPlayground ? '' : formatExactTime(lasts);
  $('both').checked = true;
}

/* Pauses playback and opens the panel. Playback resumes after a change, unless the user had paused it. */
function openWhatIf(scene, target) {
  const {whatIf, end} = scene.run.facts, isMessage = 'sent' in target;
  if (!whatIf) return;
  const resumes = Boolean(scene.playing || scene.picked?.resumes || scene.cursor >= end);
  const opener = $('whatif').contains(document.activeElement) ? scene.picked?.opener : document.activeElement;
  pause(scene);
  if (!scene.picked) resetOptions(whatIf);
  scene.picked = {...target, resumes, opener};
  highlightInRing(scene.ring, target.from, target.to);
  const moves = inPlayground && !$('whatif').contains(document.activeElement);
  $('whatif').hidden = false;
  $('options').hidden = isMessage;
  $('command').textContent = $('answer').textContent = $('about').textContent = '';
  (isMessage ? offerToDropMessage : offerChoices)(scene, target);
  if (moves) placeBelowPointer($('whatif'), scene.pointer);
  if (!$('whatif').contains(document.activeElement)) $('whatif').focus({preventScroll: true});
  $('whatif').scrollIntoView({block: 'nearest'});
}

function dropMessage(scene, sent) {
  const target = messageTarget(scene.run, sent);
  openWhatIf(scene, target);
  return submitChange(scene, changeToDropMessage(scene.run, target));
}

function closeWhatIf(scene) {
  if (!scene.picked) return;
  if ($('whatif').contains(document.activeElement)) scene.canvas.focus({preventScroll: true});
  scene.picked = null;
  highlightInRing(scene.ring, 0, 0);
  $('whatif').hidden = true;
}

function cancelWhatIf(scene) {
  const {resumes, opener} = scene.picked, hasFocus = $('whatif').contains(document.activeElement);
  closeWhatIf(scene);
  if (hasFocus) opener?.focus({preventScroll: true});
  if (resumes) autoplay(scene);
}

function listenToWhatIf(scene) {
  $('target').onchange = event => openWhatIf(scene, {from: scene.picked.from, to: Number(event.target.value)});
  $('close').onclick = () => cancelWhatIf(scene);
}
