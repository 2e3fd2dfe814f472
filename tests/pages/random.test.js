/* Uses the playground at random, and checks after each step that something changed, that nothing is broken, and that
 * the verdict has its reason. SEED and STEPS choose another session, and EXAMPLES=all uses every shipped scenario.
 * Two laws follow, about scenarios that are made by clicks. SESSIONS sets how many of those are made. */
import assert from 'node:assert/strict';
import {test} from 'node:test';
import {Clicker} from './clicker.js';
import {seededRandom, text} from './pictures.js';
import {native, picture, playgroundTest, replaceText} from './playground.js';
import {fewOrAll} from './thorough.js';
import {withValue} from '../../sim/show/pages/playground/edits.js';
import {parseFragment} from '../../sim/show/pages/playground/link.js';
import {WELCOME} from '../../sim/show/pages/playground/welcome.js';

const {SEED = 1, STEPS = 200, SESSIONS = fewOrAll(40, 400), EXAMPLES} = process.env;
const next = seededRandom(Number(SEED) * 7919), oneOf = list => list[Math.floor(next() * list.length)];

/* Returns what a user can see of the page and the picture, including the canvas. */
const appearance = async page => String(await Promise.all(page.frames().map(frame => frame.evaluate(() =>
  [location.hash, document.body.innerText, document.getElementById('picture')?.toDataURL()]))));

/* Clicks one of the matching controls. Returns its name, or null if there is none. */
async function clickOne(scope, selector, options) {
  const control = oneOf(await scope.locator(`:is(${selector}):not(:disabled, [aria-pressed=true]):visible`).all());
  const name = await control?.evaluate(one => one.id || one.textContent);
  await control?.click(options);
  return name ?? null;
}

async function selectAnother(menu, selector) {
  const values = await menu.locator(`${selector}:enabled:not(:checked)`).evaluateAll(options => options.map(({value}) => value));
  return values.length && await menu.isVisible() ? `select ${await menu.selectOption(oneOf(values))}` : null;
}

/* Changes the seed, the size or the preset. Only the healthy cluster can take any preset and size. */
async function editScenario(page) {
  if (!await page.locator('#editor').isVisible()) return clickOne(page, '#edit');
  const old = (await parseFragment(new URL(page.url()).hash))?.scenario ?? WELCOME, named = old.match(/(?<="n)\d/g) ?? [];
  const [path, value] = oneOf([[['seed'], 2 + Math.floor(next() * 1e6)], ...!old.includes('my-cluster') ? [] : [
    [['cluster', 'nodes'], oneOf([3, 4, 5, 7, 9].filter(size => named.every(node => node <= size)))],
    [['cluster', 'raft', 'preset'], oneOf(['paper', 'etcd', 'nomad'])]]]);
  const edited = withValue(old, path, value);
  if (edited === old) return null;
  await replaceText(page, edited);
  return `set ${path.join('.')} to ${value}`;
}

/* A link has no area of its own, and others cross it, so this clicks whatever lies at a point along it. */
async function clickAlongLink(page) {
  const ring = picture(page).locator('#ring'), link = oneOf(await ring.locator('.wire .grip').all());
  if (!link) return null;
  await ring.click({position: await link.evaluate(path => {
    const {x, y} = path.getPointAtLength(path.getTotalLength() * .45).matrixTransform(path.getScreenCTM());
    const {left, top} = path.ownerSVGElement.getBoundingClientRect();
    return {x: x - left, y: y - top};
  })});
  return 'a link';
}

async function clickOverview(page) {
  const {width} = await picture(page).locator('#overview').boundingBox();
  return clickOne(picture(page), '#overview', {position: {x: 1 + next() * (width - 4), y: 20}});
}

async function playAndPause(page) {
  const frame = picture(page), before = await text(frame, '#clock');
  await frame.locator('#play').click();
  await frame.locator('#clock').filter({hasNotText: before}).waitFor();
  await frame.locator('#play').evaluate(button => button.textContent === 'Pause' && button.click());
  await clickOverview(page); // Where playback stopped depends on the machine's speed.
  return 'play';
}

/* Each row has a weight and a step. */
const MOVES = [
  [4, page => clickOne(picture(page), '#crash-leader, #write, #start')],
  [6, page => clickOne(picture(page), '#ring .node .body, #logs button')],
  [3, clickAlongLink],
  [1, page => clickOne(picture(page), '#ring .messages circle', {force: true})],
  [3, clickOverview],
  [1, playAndPause],
  [2, page => clickOne(picture(page), '#back, #forth, #before, #after, #in, #out, #whole')],
  [3, page => clickOne(page, '#undo, #more, #edit, #show-details, #show-cluster-test')],
  [3, editScenario],
  [2, page => selectAnother(page.locator('#shipped'), EXAMPLES ? 'option' : '> option')],
  [1, page => selectAnother(page.locator('#system'), 'option')],
].flatMap(([weight, move]) => Array(weight).fill(move));

async function takeStep(page) {
  const back = await clickOne(page, '#show-simulation, #show-election');
  return back ?? await clickOne(picture(page), '#offers button, #close') ?? await oneOf(MOVES)(page) ?? takeStep(page);
}

playgroundTest(`${STEPS} random clicks and edits each do something, and leave no error and a verdict with its reason`,
  {plain: true, viewport: {width: 1366, height: 768}}, async page => {
    const frame = picture(page), steps = [];
    while (steps.length < STEPS) {
      /* A repeated refusal has the same text, so remove the previous one. */
      await frame.locator('#done, #answer').evaluateAll(lines => lines.forEach(line => line.replaceChildren()));
      const before = await appearance(page);
      steps.push(await takeStep(page));
      const where = `step ${steps.length}, after ${steps.slice(-6).join('; ')}`;
      for (let tries = 0; ; tries++) {
        await frame.locator('main:not([aria-busy=true])').waitFor({state: 'attached'});
        await page.locator('#output[aria-busy=false]').waitFor({state: 'attached'});
        if (await appearance(page) !== before) break;
        assert.ok(tries < 100, `nothing changed at ${where}`);
        await page.waitForTimeout(50);
      }
      assert.deepEqual(await page.locator('#errors li, #message:not(:empty), .stale:not(.closed)').allTextContents(), [], where);
      assert.match(await frame.locator('#judgement').textContent(), /^(PASS|WARN|FAIL|UNDECIDED) \S+ \S+ \S/, where);
      assert.doesNotMatch(await text(frame, 'body'), /undefined|NaN|\[object|\s--?[a-z]/, where);
      if (process.env.VERBOSE) console.log(steps.at(-1), await frame.locator('#answer, #done, #judgement').allTextContents());
    }
  });

/* ---- laws about clicks ---- */

const CLUSTERS = {
  paper: WELCOME,
  etcd: JSON.stringify({duration: '20s', cluster: {nodes: 3, raft: {preset: 'etcd-3.6'}}, network: {transport: 'tcp'}, clients: [{propose: {every: '200ms'}}]}),
  Kafka: JSON.stringify({duration: '30s', cluster: {nodes: 3, brokers: 3, raft: {preset: 'kraft-4.3'}}, topics: [{name: 't', partitions: 2}]}),
};

const SECOND = 1e6;

function randomTarget({run}, isLink) {
  const nodes = Array.from(run.facts.nodes, (_, index) => index + 1), from = oneOf(nodes);
  return {from, to: isLink ? oneOf(nodes.filter(node => node !== from)) : 0};
}

/* Lists what is wrong with the cluster at the cursor. */
function damage({cluster: {faults, cuts, nodes}}) {
  const states = nodes.map(({process, member}) => process === 'runs' ? member : process);
  return String([...faults.map(({words}) => words), ...cuts, ...states.map((state, index) => state && `n${index + 1} is ${state}`)].filter(Boolean));
}

for (const [name, scenario] of Object.entries(CLUSTERS))
  test(`every fault that a click makes in ${name} is repaired by clicks on the same node or link`, async () => {
    const healthy = await Clicker.open(withValue(scenario, ['seed'], Number(SEED))), unrepaired = [];
    healthy.wait((4 + next()) * SECOND);
    for (const isLink of [false, true])
      for (let index = 0; ; index++) {
        const user = healthy.copy(), target = randomTarget(user, isLink), fault = user.choices(target)[index];
        if (!fault) break;
        if (await user.choose(fault)) continue;
        user.wait(oneOf([0, .01, 1, 3]) * SECOND);
        for (let tries = 0; tries < 4; tries++) { // A destroyed etcd node is healed, removed, added and restarted.
          const repair = user.choices(target).find(({repairs}) => repairs);
          if (repair) await user.choose(repair);
          user.wait(2 * SECOND);
        }
        user.wait(Infinity);
        if (damage(user) !== damage(healthy)) unrepaired.push(`${damage(user)} after ${JSON.stringify(JSON.parse(user.scenario).timeline)}`);
      }
    assert.deepEqual(unrepaired, []);
  });

/* These clicks name no node, so they mean the same on every seed. */
function pressButton(user) {
  const healAll = user.choices({from: 1}).find(({label}) => label === 'heal all');
  return healAll && next() < .2 ? user.choose(healAll) : user[oneOf(['crashLeader', 'crashLeader', 'start', 'start', 'write'])]();
}

function chooseInPanel(user) {
  const choices = user.choices(randomTarget(user, next() < .3)), repairs = choices.filter(({repairs, label}) => repairs || label === 'heal all');
  const choice = oneOf(repairs.length && next() < .5 ? repairs : choices);
  return choice && user.choose(choice, oneOf([null, null, SECOND / 5, 3 * SECOND]));
}

/* A sweep exists to find what one seed does not show: an election may take longer there, which is a warning, or a named
 * node may be the leader. Only such an effect may change the verdict, never an action that misses its target. */
test('a scenario made by clicks sweeps to the verdict of its run, unless another seed harms the cluster', async () => {
  const wrong = [];
  for (let session = 0; session < SESSIONS; session++) {
    const usesPanel = session % 2, gap = oneOf([.02, .3, 2]) * SECOND;
    const user = await Clicker.open(withValue(oneOf([CLUSTERS.paper, CLUSTERS.paper, CLUSTERS.etcd]), ['seed'], 1 + Math.floor(next() * 20)));
    for (let clicks = 2 + Math.floor(next() * 5); clicks--; user.wait(next() * gap))
      await (usesPanel && next() < .6 ? chooseInPanel : pressButton)(user);
    const run = native(user.scenario, 'run'), sweep = native(user.scenario, 'sweep', '--seeds', '1..20', '--jobs', '1');
    const isSame = sweep.judgement.word === run.judgement.word;
    const isUnlucky = sweep.judgement.word === 'WARN' && sweep.harms.every(({runs}) => runs < sweep.runs / 2);
    const report = [...[run, sweep].map(({judgement: {word, reason}}) => `${word} ${reason}`), JSON.stringify(JSON.parse(user.scenario))].join(' | ');
    if (process.env.VERBOSE && !isSame) console.log(report);
    if (!isSame && (/matched no target|fault-not-fired/.test(JSON.stringify(sweep)) || !(usesPanel || isUnlucky))) wrong.push(report);
  }
  assert.deepEqual(wrong, []);
});
