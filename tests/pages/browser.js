/* Starts the browser that the tests run in: Firefox if BROWSER is "firefox", and otherwise Chromium. FIREFOX and
 * CHROMIUM name the programs. An ordinary Firefox is driven through WebDriver BiDi. package.json keeps playwright-core
 * at 1.64, because later versions need emulation.setMediaFeaturesOverride, which Firefox ESR 153 lacks. */
import {copyFileSync, mkdtempSync, readdirSync, rmSync, statSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {setTimeout} from 'node:timers/promises';
import {chromium, firefox} from 'playwright-core';

export const inFirefox = process.env.BROWSER === 'firefox';

/* Returns the options of a test that cannot run in Firefox, so that it is reported as skipped there. */
export const needsChromium = feature => ({skip: inFirefox && `the driver of Firefox has no ${feature}`});

/* Runs in the browser, because BiDi cannot emulate this preference. */
function preferReducedMotion() {
  const original = matchMedia;
  globalThis.matchMedia = query => original(query === '(prefers-reduced-motion: reduce)' ? 'all' : query);
}

/* Stands in for the event "download", which the driver does not report for a blob. It waits for the saved file. */
async function nextDownload(folder) {
  for (const name of readdirSync(folder)) rmSync(join(folder, name));
  for (let tries = 0; tries < 300; tries++) {
    await setTimeout(100);
    const [name, unfinished] = readdirSync(folder), path = name && join(folder, name);
    if (name && !unfinished && !name.endsWith('.part') && statSync(path).size)
      return {suggestedFilename: () => name, path: () => path, saveAs: other => copyFileSync(path, other)};
  }
  throw new Error('Firefox saved no file');
}

async function launchFirefox() {
  const downloadsPath = mkdtempSync(join(tmpdir(), 'raftsim-downloads-'));
  process.on('exit', () => rmSync(downloadsPath, {recursive: true, force: true}));
  const browser = await firefox.launch({channel: 'moz-firefox', executablePath: process.env.FIREFOX, downloadsPath,
    firefoxUserPrefs: {
      'dom.events.testing.asyncClipboard': true, // This replaces the clipboard's permissions.
      'browser.download.alwaysOpenPanel': false, // The panel would take the keyboard.
      'browser.sessionhistory.max_total_viewers': 0, // The driver waits forever for a page from the back-forward cache.
      'ui.useOverlayScrollbars': 1}}); // As in Chromium, scrollbars take no room.
  const newPage = browser.newPage.bind(browser);
  browser.newPage = async (options = {}) => {
    const page = await newPage({...options, permissions: undefined}), waitForEvent = page.waitForEvent.bind(page);
    page.waitForEvent = (name, ...rest) => name === 'download' ? nextDownload(downloadsPath) : waitForEvent(name, ...rest);
    if (options.reducedMotion === 'reduce') await page.addInitScript(preferReducedMotion);
    return page;
  };
  return browser;
}

/* If a frame has its own process, Chromium may send it a click that comes right after a scroll and was meant for the
 * page around it. */
const launchChromium = () => chromium.launch({executablePath: process.env.CHROMIUM, args: ['--disable-site-isolation-trials']});

export const launch = inFirefox ? launchFirefox : launchChromium;
