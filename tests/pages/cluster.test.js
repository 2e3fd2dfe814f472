/* Tests "Test my cluster" in the playground. wasm.test.js tests its commands and texts without a browser. */
import assert from 'node:assert/strict';
import {spawnSync} from 'node:child_process';
import {readFileSync, writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {folder, text as textOf, top} from './pictures.js';
import {PAGE, downloadScenario, field, paste, picture, playgroundTest, waitForResult, waitForState} from './playground.js';

const EXAMPLE = readFileSync(new URL('examples/etcd.yaml', top), 'utf8'), SECRET = 'hunter2-do-not-leak';
const squeeze = text => text.replace(/\s+/g, ' ').trim();

const clusterTest = (name, options, use) => playgroundTest(name, {plain: true, ...options}, async page => {
  await page.locator('#show-cluster-test').click();
  await use(page, page.locator('#cluster-test'));
});

async function drop(section, name, text) {
  const dataTransfer = await section.evaluateHandle((_, file) => {
    const transfer = new DataTransfer();
    transfer.items.add(new File([file.text], file.name));
    return transfer;
  }, {name, text});
  await section.dispatchEvent('drop', {dataTransfer});
}

clusterTest('pasted settings give the native table, and stay out of links, storage and scenarios', {}, async (page, section) => {
  const settings = `${EXAMPLE}        - --initial-cluster-token=${SECRET}\n`;
  await paste(page, settings);
  await waitForState(page, 'done');
  await section.getByText('Copy', {exact: true}).click();
  await section.getByText('Copied').waitFor();
  writeFileSync(join(folder, 'settings'), settings);
  const command = await page.evaluate(() => navigator.clipboard.readText());
  const native = spawnSync('sh', ['-c', command.replace('raftsim', '"$RAFTSIM"')], {cwd: folder, encoding: 'utf8'}).stdout;
  const [verdict, facts, cluster, table, legend] = native.split('\n\n').map(squeeze);
  const shown = async selector => squeeze((await section.locator(selector).allInnerTexts()).join(' '));
  assert.equal(await shown('.banner, .findings'), verdict);
  // A terminal prints the title "new terms" on two lines.
  assert.equal(await shown('table'), table.replace('new max wait failed data terms', 'new terms max wait failed data'));
  assert.equal(await shown('.faults + .hint'), legend);
  const withoutBrackets = text => text.replace(/[()]/g, '');
  assert.equal(withoutBrackets(await shown('.cluster')), withoutBrackets(`${facts.replace('fact value source ', '')} ${cluster}`)
    .replace('--client-timeout', 'Client deadline').replace('--client', 'Client routing').replace('--zones', 'Zones'));

  await section.getByText('leader pauses').click();
  await waitForResult(page);
  assert.match(await page.locator('#message').innerText(), /one of the \d+ runs of "leader pauses"/);
  await page.locator('#more').click();
  const scenario = await downloadScenario(page);
  assert.equal(JSON.parse(scenario).name, 'etcd-3.6-pause');
  assert.ok(!scenario.includes(SECRET));

  await page.locator('#show-cluster-test').click();
  await section.locator('.cluster').getByText('Client deadline').click();
  await page.keyboard.type('9s');
  assert.equal(await field(page, 'Client deadline').inputValue(), '9s');
  assert.match(await shown('.banner'), /^No verdict/);

  assert.deepEqual(await page.evaluate(async () => [location.href, Object.keys(history.state), localStorage.length, sessionStorage.length,
    document.cookie, await indexedDB.databases()]), [PAGE, ['view', 'id'], 0, 0, '', []]);
  assert.deepEqual(await field(page, 'Settings file').evaluate(box => [box.autocomplete, box.spellcheck]), ['off', false]);
  await page.reload();
  assert.equal(await field(page, 'Settings file').inputValue(), '');
});

clusterTest('rows arrive before the verdict, and a stopped test has none', {viewport: {width: 390, height: 844}}, async (page, section) => {
  /* Stopping from within the page does not race with the remaining rows. */
  await section.evaluate(root => new MutationObserver((_, observer) => {
    if (!root.querySelector('.fault')) return;
    observer.disconnect();
    root.querySelector('.buttons [type=button]').click();
  }).observe(root, {childList: true, subtree: true}));
  await section.getByText('Run the test').click();
  await waitForState(page, 'stopped');
  assert.match(await section.locator('.banner').innerText(), /^No verdict/);
  assert.equal(await section.locator('.fault').count(), 1);
  assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), 390);
});

clusterTest('a refusal appears at its field and line, and markup stays text', {}, async (page, section) => {
  const refusalIn = (group, text) => section.locator(`${group} #cluster-refusal`).filter({hasText: text}).waitFor();
  const line = 'election-timeout: <img>';
  await drop(section, '<i>a.yaml', `name: a\n${line}\n`);
  await refusalIn('.file', /^<i>a.yaml:2.*<img>/);
  assert.equal(await section.locator('img, i').count(), 0);
  assert.equal(await field(page, 'Settings file').evaluate(box => box.value.slice(box.selectionStart, box.selectionEnd)), line);

  await drop(section, 'large.yaml', '#'.repeat(2e6));
  await refusalIn('.file', 'larger than 1 MiB');

  await field(page, 'Round trip').fill('30');
  await paste(page, 'ETCD_ELECTION_TIMEOUT=2000');
  await refusalIn('.usual', /^Round trip: /);
  assert.equal(await section.getByLabel('File name').inputValue(), '');
});

clusterTest("each row's run has the row's verdict, and a phone shows every column", {viewport: {width: 360, height: 800}}, async (page, section) => {
  await section.getByText('try an example').click();
  await waitForState(page, 'done');
  assert.deepEqual(await section.locator('thead th, .fault > *').evaluateAll(cells => cells
    .filter(cell => cell.getBoundingClientRect().right > innerWidth || cell.scrollWidth > cell.clientWidth).map(cell => cell.textContent)), []);
  const titles = await section.locator('thead th:visible').evaluateAll(cells => cells.map(cell => {
    const range = new Range();
    range.selectNodeContents(cell);
    return range.getBoundingClientRect().toJSON();
  }));
  assert.ok(titles.slice(1).every(({left}, i) => left - titles[i].right >= 6), JSON.stringify(titles));
  for (const row of await section.locator('.fault').all()) {
    const [title, verdict] = await row.locator('> *').allInnerTexts();
    await row.click();
    await waitForResult(page);
    assert.equal(await textOf(picture(page), '#verdict'), verdict, title);
    await page.goBack();
  }
});

clusterTest("another system's file and a mistyped setting get no verdict", {}, async (page, section) => {
  for (const [settings, refusal] of [
    ['process.roles=broker,controller\nnode.id=1\nlog.dirs=/data\n', /looks like a file for Kafka; choose it under System/],
    ['election-timout: 2500\n', /"election-timout"; did you mean "election-timeout"/]]) {
    await paste(page, settings);
    await section.locator('#cluster-refusal').filter({hasText: refusal}).waitFor();
    assert.match(await section.locator('.banner').innerText(), /^No verdict/);
  }
});

clusterTest('a file without the number of voters is undecided, and links to the field that settles it', {}, async (page, section) => {
  await paste(page, 'election-timeout: 1700\n');
  await waitForState(page, 'done');
  assert.match(await section.locator('.banner').innerText(), /^UNDECIDED/);
  assert.match(await section.locator('.cluster').innerText(), /voters\s+3\? \(unknown: add Voters\)/);
});
