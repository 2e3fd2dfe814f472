/* The picture of a run, as a browser shows it. What is drawn on its canvas is read back from the
 * calls that draw words. */
import assert from 'node:assert/strict';
import {execFileSync} from 'node:child_process';
import {mkdtempSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {after, before, test} from 'node:test';
import {pathToFileURL} from 'node:url';
import {chromium} from 'playwright-core';

const {RAFTSIM, CHROMIUM} = process.env, top = new URL('../..', import.meta.url);
let browser, folder;

before(async () => {
  folder = mkdtempSync(join(tmpdir(), 'raftsim-pages-'));
  browser = await chromium.launch({executablePath: CHROMIUM});
});
after(async () => {
  await browser?.close();
  rmSync(folder, {recursive: true});
});

function draw(scenario, ...flags) {
  const words = execFileSync(RAFTSIM, ['plot', scenario, '--out', folder, ...flags],
    {cwd: top, encoding: 'utf8', env: {...process.env, PATH: '/nowhere'}}); // without gnuplot
  return pathToFileURL(words.split('\n')[0]).href;
}

/* Keeps the words drawn in the latest frame, with their places: the ground is drawn first. */
function keepWords() {
  const {fillText, fillRect} = CanvasRenderingContext2D.prototype;
  globalThis.drawn = [];
  CanvasRenderingContext2D.prototype.fillRect = function (x, y, width, height) {
    if (this.canvas.id === 'picture' && !x && !y && width > 200) globalThis.drawn = [];
    fillRect.call(this, x, y, width, height);
  };
  CanvasRenderingContext2D.prototype.fillText = function (words, x, y) {
    globalThis.drawn.push({words, x, y});
    fillText.call(this, words, x, y);
  };
}

/* `wrong`: what the page should not do. */
async function open(url, options = {}) {
  const page = await browser.newPage({viewport: {width: 1280, height: 900}, reducedMotion: 'reduce', ...options});
  page.wrong = [];
  page.on('console', message => page.wrong.push(message.text()));
  page.on('pageerror', error => page.wrong.push(error.message));
  page.on('dialog', dialog => page.wrong.push(`dialog: ${dialog.message()}`) && dialog.dismiss());
  page.on('request', request => request.url().split('#')[0] === url.split('#')[0] || page.wrong.push(request.url()));
  await page.addInitScript(keepWords);
  await page.goto(url);
  await page.locator('html[data-ready]').waitFor();
  return page;
}

const drawn = page => page.evaluate(() => new Promise(resolve =>
  requestAnimationFrame(() => requestAnimationFrame(() => resolve(globalThis.drawn)))));
const saying = async (page, words) => (await drawn(page)).filter(item => item.words === words);
const text = (page, selector) => page.locator(selector).innerText();

async function clickWords(page, words) {
  const [{x, y}] = await saying(page, words);
  await page.locator('#picture').click({position: {x, y: y - 4}});
}

test('the picture opens on the longest outage, and says why two candidates tie', async () => {
  const page = await open(draw('scenarios/split-vote.json'));
  assert.equal(await text(page, '#which'), 'outage (2 of 2)');
  for (const voter of ['n4', 'n5'])
    assert.equal((await saying(page, `asks for votes in term 2: gets 2, needs 3, its own + ${voter} (split vote)`)).length, 1);
  assert.ok((await saying(page, 'votes for n2')).length && (await saying(page, 'votes for n3')).length);
  assert.deepEqual(page.wrong, []);
});

test('a click tells what led to a message, and the address leads there again', async () => {
  const url = draw('scenarios/cloudflare-2020.json'), page = await open(url);
  await clickWords(page, 'no: your log lacks entries');
  assert.match(await text(page, '#why'), /refuses to vote for/);
  const why = await text(page, '#why'), again = await open(url + await page.evaluate(() => location.hash));
  assert.equal(await text(again, '#why'), why);
  assert.deepEqual([...page.wrong, ...again.wrong], []);
});

test('with partitions it opens on the worst outage of one', async () => {
  const page = await open(draw('scenarios/kraft-broker-crash.json')), words = (await drawn(page)).map(item => item.words);
  assert.ok(words.some(item => /^2 partitions without a leader for up to 8\.\d+ s: orders\/1, orders\/4: their leader/.test(item)), words);
  assert.equal(words.filter(item => /^no leader for 8/.test(item)).length, 2);
  assert.ok(words.includes('no heartbeat reaches the controller for 9.20 s'), words);
  assert.match(await text(page, '#story'), /session[^]*at 28\.118 s/);
  assert.deepEqual(page.wrong, []);
});

test('a run that broke a rule opens there, with the records that contradict it', async () => {
  const page = await open(draw('scenarios/incidents/acks-1.json'));
  assert.ok((await saying(page, 'broken: read-never-lost')).length);
  assert.match(await text(page, '#why'), /These contradict each other:[^]*n1 takes over orders\/0/);
  assert.deepEqual(page.wrong, []);
});

test('keys move, zoom and step through outages', async () => {
  const page = await open(draw('scenarios/split-vote.json')), start = await drawn(page);
  const changes = async key => {
    const was = JSON.stringify(await drawn(page));
    await page.keyboard.press(key);
    return was !== JSON.stringify(await drawn(page));
  };
  for (const key of ['ArrowRight', '+', '-', '0']) assert.ok(await changes(key), key);
  await page.keyboard.press('p');
  assert.equal(await text(page, '#which'), 'start-up (1 of 2)');
  await page.keyboard.press('n');
  assert.deepEqual(await drawn(page), start);
  assert.deepEqual(page.wrong, []);
});

test('a search finds words and times', async () => {
  const page = await open(draw('scenarios/split-vote.json'));
  await page.keyboard.press('/');
  await page.keyboard.type('n3 refuses term 2');
  await page.keyboard.press('Enter');
  assert.match(await text(page, '#why .chosen'), /^\S+ s n3 refuses to vote for \S+ in term 2/);
  await page.locator('#find').fill('3.5s');
  await page.keyboard.press('Enter');
  await page.waitForURL(/#at=3\.5s$/, {timeout: 10000});
  await page.locator('#find').fill('nobody says this');
  await page.keyboard.press('Enter');
  assert.equal(await text(page, '#found'), 'not found');
});

test('tables lead to an outage and to a candidate', async () => {
  const page = await open(draw('scenarios/split-vote.json'));
  await page.locator('#outages button').first().click();
  assert.equal(await text(page, '#which'), 'start-up (1 of 2)');
  await page.locator('#campaigns button').last().click();
  assert.match(await text(page, '#why .chosen'), /n3 asks for votes in term 3/);
});

test('phones, dark rooms and paper are served', async () => {
  const url = draw('scenarios/split-vote.json');
  const page = await open(url, {viewport: {width: 400, height: 800}, colorScheme: 'dark'});
  assert.ok(await page.evaluate(() => document.documentElement.scrollWidth <= innerWidth));
  assert.equal(await page.evaluate(() => getComputedStyle(document.body).backgroundColor), 'rgb(21, 24, 28)');
  await page.emulateMedia({media: 'print', colorScheme: 'light'});
  assert.ok(!await page.locator('.tools').isVisible());
  assert.deepEqual(page.wrong, []);
});

test('logs of a real cluster are drawn with the time of day, and lead to their lines', async () => {
  const path = join(folder, 'night.html'), log = `etcd1  | 2026-03-04 02:10:00.512 I | raft: 1a became leader at term 7
etcd2  | 2026-03-04 02:10:00.514 I | raft: raft.node: 2b elected leader 1a at term 7
etcd2  | 2026-03-04 02:13:26.710 I | raft: 2b became candidate at term 8
etcd2  | 2026-03-04 02:13:26.711 I | raft: 2b [logterm: 7, index: 9] sent MsgVote request to 3c at term 8
<img/src=x> | 2026-03-04 02:13:26.714 I | raft: 3c [logterm: 7, index: 9, vote: 0] cast MsgVote for 2b [logterm: 7, index: 9] at term 8
etcd2  | 2026-03-04 02:13:26.716 I | raft: 2b received MsgVoteResp from 3c at term 8
etcd2  | 2026-03-04 02:13:26.716 I | raft: 2b became leader at term 8
`;
  try {
    execFileSync(RAFTSIM, ['diagnose', '-', '--page', path], {input: log});
  } catch ({status}) {
    assert.equal(status, 6); // the leader's own log ends before
  }
  const page = await open(pathToFileURL(path).href), words = (await drawn(page)).map(item => item.words);
  assert.ok(words.some(item => /^02:13:2\d$|^:2\d\.\d+$/.test(item)), words);
  await clickWords(page, 'yes');
  assert.match(await text(page, '#why'), /02:13:26\.714 .*cast MsgVote for 2b .*standard input:5/);
  assert.equal(await page.locator('img').count(), 0);
  assert.deepEqual(page.wrong, []);
});

test('names and descriptions are text, whatever they hold', async () => {
  const bad = '</script></title><script>alert(1)</script><img src=x onerror=alert(2)><b>';
  writeFileSync(join(folder, 'hostile.json'), JSON.stringify({name: bad, description: bad,
    cluster: {nodes: ['n1', 'n2', 'n3']}, duration: '2s', expect: {}}));
  const page = await open(draw(join(folder, 'hostile.json')));
  assert.equal(await text(page, 'h1'), bad);
  assert.equal(await page.locator('img, b:not(.told b, .key b)').count(), 0);
  assert.deepEqual(page.wrong, []);
});
