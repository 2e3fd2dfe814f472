/* Tests "Test my cluster" in the playground. wasm.test.js tests its commands and texts without a browser. */
import assert from 'node:assert/strict';
import {spawnSync} from 'node:child_process';
import {readFileSync, writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {folder, top} from './pictures.js';
import {PAGE, downloadScenario, playgroundTest, waitForResult} from './playground.js';

const EXAMPLE = readFileSync(new URL('examples/etcd.yaml', top), 'utf8'), SECRET = 'hunter2-do-not-leak';
const squeeze = text => text.replace(/\s+/g, ' ').trim();
const field = (page, label) => page.locator(`#cluster-test [aria-label="${label}"]`);
const waitForState = (page, state) => page.locator(`#cluster-test [data-state=${state}]`).waitFor();

const clusterTest = (name, options, use) => playgroundTest(name, {plain: true, ...options}, async page => {
  await page.locator('#show-cluster-test').click();
  await use(page, page.locator('#cluster-test'));
});

async function paste(page, text) {
  await page.evaluate(copied => navigator.clipboard.writeText(copied), text);
  await field(page, 'Settings file').press('Control+a');
  await page.keyboard.press('Control+v');
}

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
  const [verdict, cluster, table, legend] = native.split('\n\n').map(squeeze);
  const shown = async selector => squeeze((await section.locator(selector).allInnerTexts()).join(' '));
  assert.equal(await shown('.banner, .findings'), verdict);
  // A terminal prints the title "new terms" on two lines.
  assert.equal(await shown('table'), table.replace('new max wait failed data terms', 'new terms max wait failed data'));
  assert.equal(await shown('.faults + .hint'), legend);
  assert.equal(await shown('.cluster'),
    cluster.replace('--client-timeout', 'Client deadline').replace('--client', 'Client routing').replace('--zones', 'Zones'));

  await section.getByText('leader pauses').click();
  await waitForResult(page);
  assert.match(await page.locator('#message').innerText(), /one of the \d+ runs of "leader pauses"/);
  await page.locator('#more').click();
  const scenario = await downloadScenario(page);
  assert.equal(JSON.parse(scenario).name, 'etcd-3.7-pause');
  assert.ok(!scenario.includes(SECRET));

  await page.locator('#show-cluster-test').click();
  await section.locator('.cluster').getByText('Client deadline').click();
  await page.keyboard.type('9s');
  assert.equal(await field(page, 'Client deadline').inputValue(), '9s');
  assert.match(await shown('.banner'), /^No verdict/);

  assert.deepEqual(await page.evaluate(async () => [location.href, history.state, localStorage.length, sessionStorage.length,
    document.cookie, await indexedDB.databases()]), [PAGE, null, 0, 0, '', []]);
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
  const line = 'election-timeout: "<img src=x>"';
  await drop(section, '<i>a.yaml', `name: a\n${line}\n`);
  await refusalIn('.file', /^<i>a.yaml:2.*<img src=x>/);
  assert.equal(await section.locator('img, i').count(), 0);
  assert.equal(await field(page, 'Settings file').evaluate(box => box.value.slice(box.selectionStart, box.selectionEnd)), line);

  await drop(section, 'large.yaml', '#'.repeat(2e6));
  await refusalIn('.file', 'larger than 1 MiB');

  await field(page, 'Round trip').fill('30');
  await paste(page, 'ETCD_ELECTION_TIMEOUT=2000');
  await refusalIn('.usual', /^Round trip: /);
  assert.equal(await section.getByLabel('File name').inputValue(), '');
});
