/* Tests reports in a browser, at desktop and phone widths, in light and dark mode. tests/pages/run runs it. Set
 * SHOTS=FOLDER to save a screenshot of each. */
import assert from 'node:assert/strict';
import {spawnSync} from 'node:child_process';
import {mkdtempSync, readFileSync, rmSync, statSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {after, before, test} from 'node:test';
import {pathToFileURL} from 'node:url';
import {launch} from './browser.js';
import {judgePage} from './legible.js';
import {fewOrAll} from './thorough.js';

const {RAFTSIM, SHOTS} = process.env, top = new URL('../..', import.meta.url);
const scenarios = {'leader-crash': 10000, 'half-link': 100, 'cloudflare-2020': 100, 'kraft-broker-crash': 50,
  'kraft-zone-lost': 50};
const waitTiles = {'leader-crash': [], 'half-link': ['Client wait'], 'cloudflare-2020': ['Client wait'],
  'kraft-broker-crash': ['Producer wait'], 'kraft-zone-lost': ['Producer wait']};
const schemesAt = width => fewOrAll([width > 600 ? 'light' : 'dark'], ['light', 'dark']);
let browser, folder;

before(async () => {
  folder = mkdtempSync(join(tmpdir(), 'raftsim-reports-'));
  browser = await launch();
});
after(async () => {
  await browser?.close();
  rmSync(folder, {recursive: true});
});

/* Runs raftsim and returns the first line of its output, which is the path of the page. */
function raftsim(...words) {
  const {stdout, stderr, status} = spawnSync(RAFTSIM, words, {cwd: top, encoding: 'utf8'});
  assert.ok([0, 1, 6].includes(status) && stdout.includes('.html\n'), stderr);
  return stdout.split('\n')[0];
}

const made = {};
const report = name => made[name] ??=
  raftsim('report', `scenarios/${name}.json`, '--runs', `${scenarios[name]}`, '--out', join(folder, name));

/* Opens a report. `page.wrong` collects errors, dialogs, and requests for anything but the report's pages. */
async function open(path, width = 1200, colorScheme = 'light') {
  const page = await browser.newPage({viewport: {width, height: 800}, colorScheme,
    permissions: ['clipboard-read', 'clipboard-write']});
  page.wrong = [];
  page.on('console', message => page.wrong.push(message.text()));
  page.on('pageerror', error => page.wrong.push(error.message));
  page.on('dialog', dialog => page.wrong.push(`dialog: ${dialog.message()}`) && dialog.dismiss());
  page.on('request', request => /^file:.*\.(html|svg)$/.test(request.url()) || page.wrong.push(request.url()));
  await page.goto(pathToFileURL(path).href);
  return page;
}

/* Runs in the browser, and lists chart labels that are too small and elements that overflow. */
function findWrongSizes() {
  const found = [], SLACK = 1.5, LEAST_PIXELS = 11;
  for (const text of document.querySelectorAll('svg text')) {
    if (!text.getBoundingClientRect().width) continue;
    const pixels = parseFloat(getComputedStyle(text).fontSize) * Math.hypot(text.getScreenCTM().a, text.getScreenCTM().b);
    if (pixels < LEAST_PIXELS) found.push(`"${text.textContent.trim()}" has ${pixels} px`);
  }
  for (const details of document.querySelectorAll('details')) details.open = true;
  for (const element of document.querySelectorAll('body :not(svg, svg *)'))
    if (element.getBoundingClientRect().right > innerWidth + SLACK ||
        (element.clientWidth && element.scrollWidth > element.clientWidth + SLACK))
      found.push(`<${element.localName}> sticks out: ${element.textContent.trim().slice(0, 50)}`);
  return found;
}

const layoutProblems = async page => [...(await judgePage(page)).problems, ...await page.evaluate(findWrongSizes)];

for (const name of Object.keys(scenarios)) {
  for (const width of [1200, 390])
    for (const scheme of schemesAt(width))
      test(`${name} at ${width} px, ${scheme}: no label overlaps or is too small, and nothing sticks out`, async () => {
        const page = await open(report(name), width, scheme);
        if (SHOTS) await page.screenshot({path: join(SHOTS, `${name}-${width}-${scheme}.png`), fullPage: true});
        assert.ok(await page.locator('svg:visible').count() >= 4);
        assert.deepEqual([...await layoutProblems(page), ...page.wrong], []);
        await page.close();
      });

  test(`the first screen of ${name} has the verdict, the results and the chart behind the verdict`, async () => {
    const page = await open(report(name)), curve = page.locator('svg:visible').first();
    const titles = await page.locator('.tile h2').allTextContents();
    const afterSubject = '(Objective|Harm),(Convergence,Term churn,Failover|Term churn,Failover and convergence)';
    assert.match(titles.join(), new RegExp(`^(${afterSubject}|(Failover,Convergence|Failover and convergence),Term churn)${
      waitTiles[name].map(title => `,${title}`).join('')}$`));
    for (const part of [page.locator('.verdict'), page.locator('.tiles'), curve]) {
      const {y, height} = await part.boundingBox();
      assert.ok(y + height <= 800, `it ends at ${y + height} px`);
    }
    const median = await page.locator('.tile:has(h2:has-text("Failover")) dd').last().textContent();
    const passed = await page.locator('.verdict strong').textContent() === 'PASS';
    assert.equal(await page.locator('figcaption a').first().getAttribute('href'), passed ? './distribution.svg' : './verdict.svg');
    const words = await page.locator('figure:has([href="./distribution.svg"]) svg:visible').textContent();
    assert.ok(words.includes(`p50 ${median}`) && words.includes('longest '), words);
    await page.close();
  });

  test(`no label of the plot of ${name} overlaps another`, async () => {
    const drawn = raftsim('plot', `scenarios/${name}.json`, '--out', join(folder, 'plots'));
    const page = await open(drawn.replace(/html$/, 'svg'));
    await page.setViewportSize({width: 1200, height: 1600}); // an SVG shrinks to fit
    assert.deepEqual(await layoutProblems(page), []);
    await page.close();
  });
}

test('a failing report opens with its faults, and a timeline beside the chart that decided', async () => {
  const {stdout} = spawnSync(RAFTSIM, ['report', 'scenarios/leader-crash.json', '--objective', 'failover_ms<=1s', '--runs', '20',
    '--out', join(folder, 'failing')], {cwd: top, encoding: 'utf8'});
  const page = await open(stdout.split('\n')[0], 1366, 'light');
  assert.match(await page.locator('.head').innerText(), /faults\s+crash leader/);
  assert.match(await page.locator('.tile:has(h2:has-text("Failover")) p').innerText(), /^median of 20 runs; worst [\d.]+ s$/);
  const [chart, timeline] = await Promise.all(['distribution', 'timeline'].map(name => page.locator(`figure:has([href="./${name}.svg"])`).boundingBox()));
  assert.ok(chart.y === timeline.y && timeline.y < 450, `they begin at ${chart.y} and ${timeline.y} px`);
  assert.deepEqual(await layoutProblems(page), []);
  await page.close();
});

/* These commands write pages that compare settings. Unlike `report`, they print the page's path on the last line. */
test('on a phone, the intervals of neighbouring phases stay apart', async () => {
  const page = await open(report('leader-crash'), 360);
  const gaps = await page.locator('.tables tbody tr').evaluateAll(rows => rows.flatMap(row => {
    const boxes = [...row.querySelectorAll('td small')].map(small => {
      const range = document.createRange();
      range.selectNodeContents(small);
      return range.getBoundingClientRect();
    });
    return boxes.slice(1).map((box, index) => box.left - boxes[index].right);
  }));
  assert.ok(gaps.length && Math.min(...gaps) >= 5, `${gaps}`);
  await page.close();
});

const settings = {
  compare: ['compare', 'scenarios/leader-crash.json', '--set', 'cluster.raft.pre_vote=false', '--runs', '500'],
  'compare of Kafka': ['compare', 'scenarios/kraft-zone-lost.json', '--set', 'disk.fsync="9ms"', '--runs', '20'],
  'compare of a harm': ['compare', 'scenarios/unclean-election.json', '--both', 'expect={}', '--both', 'unclean.leader.election.enable=false',
    '--set', 'unclean.leader.election.enable=true', '--runs', '20'],
  tune: ['tune', 'scenarios/leader-crash.json', '--set', 'network.transport=tcp', '--set', 'network.loss=0.02',
    '--runs', '100', '--budget', '100ms']};

/* Failover and convergence share a card here. Clients add one for waits, and a harm adds a card and a timeline. Twenty runs
 * are too few for a chart of the tail. A verdict that quotes another figure adds a card for it. */
const cardsAndCharts = {compare: [3, 2], 'compare of Kafka': [4, 1], 'compare of a harm': [4, 3], tune: [3, 2]};

/* Runs the command `settings[name]`, and returns the path of the HTML page that it wrote. */
function writeComparisonPage(name) {
  const {stdout, stderr} = spawnSync(RAFTSIM, [...settings[name], '--out', join(folder, name)], {cwd: top, encoding: 'utf8'});
  assert.match(stdout, /\nOpen .*\.html\n$/, stderr);
  return /\nOpen (.*)\n$/.exec(stdout)[1];
}

for (const name of Object.keys(settings))
  for (const width of [1200, 390])
    for (const scheme of schemesAt(width))
      test(`${name} at ${width} px, ${scheme}: no label overlaps or is too small, and nothing sticks out`, async () => {
        const page = await open(made[name] ??= writeComparisonPage(name), width, scheme);
        if (SHOTS) await page.screenshot({path: join(SHOTS, `${name}-${width}-${scheme}.png`), fullPage: true});
        assert.deepEqual([await page.locator('.tile').count(), await page.locator('figure').count()],
          cardsAndCharts[name]);
        assert.deepEqual([...await layoutProblems(page), ...page.wrong], []);
        await page.close();
      });

for (const name of Object.keys(settings).filter(name => name.startsWith('compare')))
  test(`the first screen of ${name} has the cards and the whole first chart`, async () => {
    const page = await open(made[name] ??= writeComparisonPage(name), 1280);
    for (const part of [page.locator('.tiles'), page.locator('svg:visible').first()]) {
      const {y, height} = await part.boundingBox();
      assert.ok(y + height <= 800, `it ends at ${y + height} px`);
    }
    await page.close();
  });

const studies = {
  '2 values': ['network.loss=1%,20%'],
  '8 values': ['network.loss=0,0.01,0.02,0.05,0.1,0.15,0.2,0.3'],
  '40 values': ['disk.fsync=5ms..200ms:5ms'],
  'far values': ['disk.fsync=1us..100ms:x10'],
  'names': ['cluster.raft.preset=etcd-3.6,hashicorp-1.6,nomad,kraft-4.3,raft-rs-0.7'],
  'a grid of 40': ['election-timeout=1000..4500:500', 'network.rtt=2ms,20ms,50ms,100ms,200ms'],
  'a grid of 49': ['network.loss=0..30%', 'disk.fsync=1ms..64ms:x2'],
  'a grid of names': ['cluster.raft.preset=etcd-3.6,hashicorp-1.6,raft-rs-0.7', 'network.transport=tcp,messages']};
const study = name => made[name] ??= raftsim('report', 'scenarios/leader-crash.json', '--set', 'expect={}',
  '--runs', fewOrAll('30', '100'), '--set', 'duration=30s', ...studies[name].flatMap(values => ['--matrix', values]),
  '--out', join(folder, name));

/* Runs `raftsim test` on all shipped scenarios, and returns the path of the HTML page that lists their results. */
function writeOverview() {
  spawnSync(RAFTSIM, ['test', 'scenarios', '--quick', '--set', 'disk.fsync=300ms', '--out', join(folder, 'overview')], {cwd: top});
  return join(folder, 'overview', 'index.html');
}

for (const width of [1200, 390]) {
  for (const name of Object.keys(studies))
    test(`a study of ${name} at ${width} px: no label overlaps or is too small, and nothing sticks out`, async () => {
      const page = await open(study(name), width);
      if (SHOTS) await page.screenshot({path: join(SHOTS, `${name}-${width}.png`), fullPage: true});
      assert.ok(await page.locator('svg:visible').count() >= 2); // A result with one value, or that repeats another, has no chart.
      assert.deepEqual([...await layoutProblems(page), ...page.wrong], []);
      await page.close();
    });

  test(`at ${width} px the pointer on a point that gnuplot drew shows its values`, async () => {
    const page = await open(study('2 values'), width);
    const point = page.locator('figure:has([href="./leader-crash.svg"]) svg:visible').locator('g:has(> title:text-is("p50")) use').last();
    await point.scrollIntoViewIfNeeded();
    const box = await point.boundingBox(), [x, y] = [box.x + box.width / 2, box.y + box.height / 2];
    await page.mouse.move(x, y);
    const cursor = await page.locator('.cursor:visible').boundingBox();
    assert.ok(Math.hypot(cursor.x + cursor.width / 2 - x, cursor.y + cursor.height / 2 - y) < 2);
    const median = await page.locator('.results tbody tr').last().locator('[data-title=failover]').evaluate(cell => cell.firstChild.data);
    assert.match(await page.getByRole('tooltip').textContent(), new RegExp(`^p50: ${median} \\(.* to .*\\) at 20 %$`));
    await page.close();
  });

  test(`the overview of all scenarios at ${width} px is below 2 MB, and nothing sticks out`, async () => {
    const path = made.overview ??= writeOverview(), page = await open(path, width);
    if (SHOTS) await page.screenshot({path: join(SHOTS, `overview-${width}.png`)});
    assert.ok(statSync(path).size < 2e6 && await page.locator('.results tbody tr').count() > 300);
    assert.deepEqual([...await layoutProblems(page), ...page.wrong], []);
    await page.close();
  });
}

for (const width of [1200, 390])
  test(`the standard faults at ${width} px: nothing overlaps or sticks out, and a row plays its run`, async () => {
    const out = join(folder, `faults-${width}`);
    spawnSync(RAFTSIM, ['test', '--preset', 'consul', '--zones', '3', '--runs', '3', '--objective', 'client.wait_ms<=20s', '--out', out]);
    const page = await open(join(out, 'index.html'), width);
    if (SHOTS) await page.screenshot({path: join(SHOTS, `faults-${width}.png`), fullPage: true});
    assert.ok(await page.locator('figure').count());
    assert.deepEqual([...await layoutProblems(page), ...page.wrong], []);
    await page.locator('.results td.held a').first().click();
    await page.locator('canvas#picture').waitFor();
    await page.close();
  });

test('the standard faults sort by value, a run links back, and the filter agrees with the rows after Back', async () => {
  const out = join(folder, 'faults-sorted');
  spawnSync(RAFTSIM, ['test', '--preset', 'etcd-3.6', '--runs', '5', '--out', out]);
  const page = await open(join(out, 'index.html')), rows = page.locator('.results tbody tr:visible');
  async function sortedBy(title) {
    await page.getByRole('button', {name: title}).click();
    return (await rows.locator(`[data-title="${title}"]`).allTextContents()).filter(text => text !== '-');
  }
  const waits = await sortedBy('max wait'), ms = waits.map(text => parseFloat(text) * (text.includes('ms') ? 1 : 1e3));
  assert.ok(waits.some(text => text.endsWith('*')));
  assert.deepEqual(ms, ms.toSorted((a, b) => a - b));
  assert.deepEqual([...new Set(await sortedBy('failed'))].slice(0, 2), ['0', '<1 %']);
  await page.getByRole('searchbox').fill('disk');
  await rows.locator('td.held a').first().click();
  await page.locator('#which:not(:empty)').waitFor();
  await page.goBack();
  await page.waitForFunction(() => !document.querySelector('.results input').value === !document.querySelector('.results tr[hidden]'));
  await rows.locator('td.held a').first().click();
  await page.getByRole('link', {name: 'Standard faults'}).click();
  await rows.first().waitFor();
  assert.deepEqual(page.wrong, []);
  await page.close();
});

test('the overview can be filtered and sorted, and a failure opens its picture', async () => {
  const page = await open(made.overview ??= writeOverview()), rows = page.locator('.results tbody tr:visible');
  await page.getByRole('searchbox').fill('kraft CRASH');
  assert.ok((await rows.allTextContents()).every(text => /kraft/i.test(text) && /crash/i.test(text)) && await rows.count() > 1);
  await page.getByRole('searchbox').fill('');
  await page.getByRole('button', {name: 'failover'}).click();
  const times = await rows.locator('[data-title=failover]').evaluateAll(cells => cells.map(cell => cell.firstChild.data));
  const ms = times.filter(text => text !== '-').map(text => text.replace(/[^\d.]/g, '') * {ms: 1, s: 1e3, min: 60e3, h: 3600e3}[text.split(' ').at(-1)]);
  assert.deepEqual([ms, times.at(-1)], [ms.toSorted((a, b) => a - b), '-']);
  await rows.locator('td.missed a').first().click();
  await page.locator('canvas#picture').waitFor();
  await page.close();
});

test('a long list of faults wraps, so that the link to its run stays in view', async () => {
  const out = join(folder, 'long-faults');
  spawnSync(RAFTSIM, ['test', 'scenarios/kraft-voters-change-early.json', 'scenarios/leader-crash.json', '--runs', '1',
    '--out', out], {cwd: top});
  const page = await open(join(out, 'index.html'));
  assert.ok(await page.locator('.tested .scroll').evaluate(box => box.scrollWidth <= box.clientWidth));
  await page.close();
});

test('the measurement finds labels that overlap, and a table that is too wide', async () => {
  const page = await open(report('half-link'), 390);
  await page.evaluate(() => {
    const label = document.querySelector('svg + svg text');
    label.after(label.cloneNode(true));
    document.querySelector('table').style.minWidth = '500px';
  });
  assert.match((await layoutProblems(page)).join('\n'), /overlaps[^]*sticks out/);
  await page.close();
});

test('the report of 10,000 seeds is below 3 MB and has a dot for each', async () => {
  const path = report('leader-crash'), page = await open(path);
  assert.ok(statSync(path).size < 3e6, `${statSync(path).size} bytes`);
  assert.equal(await page.locator('.scatter').evaluate(box => JSON.parse(box.dataset.chart).runs.length), 10000);
  await page.close();
});

const clipboard = page => page.evaluate(() => navigator.clipboard.readText());

for (const width of [1200, 390])
  test(`at ${width} px a click on a ring that gnuplot drew opens the picture of that run`, async () => {
    const page = await open(report('leader-crash'), width), svg = page.locator('.scatter svg:visible');
    await svg.scrollIntoViewIfNeeded();
    const ring = await svg.locator('g:has(> title:text-is("has a timeline")) use').first().boundingBox();
    const [x, y] = [ring.x + ring.width / 2, ring.y + ring.height / 2];
    await page.mouse.move(x, y);
    const cursor = await page.locator('.cursor:visible').boundingBox();
    assert.ok(Math.hypot(cursor.x + cursor.width / 2 - x, cursor.y + cursor.height / 2 - y) < 2);
    const [, seed] = /^Seed (\d+)/.exec(await page.getByRole('status').textContent());
    await page.mouse.click(x, y);
    await page.waitForURL(new RegExp(`runs/leader-crash-seed${seed}.html`));
    await page.locator('canvas#picture').waitFor();
    await page.close();
  });

test('a click on another dot copies the command that draws it', async () => {
  const page = await open(report('leader-crash'));
  await page.locator('.scatter svg:visible').click();
  await page.getByText('Copied the command').waitFor();
  const [, seed] = /seed (\d+)/.exec(await page.getByRole('status').textContent());
  assert.equal(await clipboard(page), `raftsim plot scenarios/leader-crash.json --seed ${seed}`);
  await page.close();
});

test("the keyboard does both, and a user's words stay words", async () => {
  const odd = `</script><img src=x onerror=alert(1)> '"$& {{body}}`, file = join(folder, `<b>'$&.json`);
  const scenario = JSON.parse(readFileSync(new URL('scenarios/leader-crash.json', top)));
  writeFileSync(file, JSON.stringify({...scenario, name: odd}));
  const page = await open(raftsim('report', file, '--runs', '400', '--set', `description=${odd}`, '--out', join(folder, 'odd')));
  assert.equal(await page.locator('h1').textContent(), odd);
  await page.locator('.scatter figure').focus();
  await page.keyboard.press('End');
  await page.keyboard.press('Enter');
  await page.getByText('Copied the command').waitFor();
  const words = spawnSync('sh', ['-c', `printf '%s\\n' ${await clipboard(page)}`], {encoding: 'utf8'}).stdout.split('\n');
  assert.deepEqual(words.slice(1, 5), ['plot', `<b>'$&.json`, '--set', `description=${odd}`]);
  assert.deepEqual(page.wrong, []);
  await page.keyboard.press('Home');
  await page.keyboard.press('Enter');
  await page.locator('canvas#picture').waitFor();
  await page.close();
});
