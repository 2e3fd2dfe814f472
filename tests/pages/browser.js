/* Starts the browser that the tests run in: Firefox if BROWSER is "firefox", and otherwise Chromium. FIREFOX and
 * CHROMIUM name the programs. An ordinary Firefox is driven through WebDriver BiDi. package.json keeps playwright-core
 * at 1.64, because later versions need emulation.setMediaFeaturesOverride, which Firefox ESR 153 lacks. */
import {chromium, firefox} from 'playwright-core';

export const inFirefox = process.env.BROWSER === 'firefox';

/* Returns the options of a test that cannot run in Firefox, so that it is reported as skipped there. */
export const needsChromium = feature => ({skip: inFirefox && `the driver of Firefox has no ${feature}`});

/* Runs in the browser, because BiDi cannot emulate this preference. */
function preferReducedMotion() {
  const original = matchMedia;
  globalThis.matchMedia = query => original(query === '(prefers-reduced-motion: reduce)' ? 'all' : query);
}

async function launchFirefox() {
  const browser = await firefox.launch({channel: 'moz-firefox', executablePath: process.env.FIREFOX,
    firefoxUserPrefs: {'dom.events.testing.asyncClipboard': true}}); // This replaces the clipboard's permissions.
  const newPage = browser.newPage.bind(browser);
  browser.newPage = async (options = {}) => {
    const page = await newPage({...options, permissions: undefined});
    if (options.reducedMotion === 'reduce') await page.addInitScript(preferReducedMotion);
    return page;
  };
  return browser;
}

/* If a frame has its own process, Chromium may send it a click that comes right after a scroll and was meant for the
 * page around it. */
const launchChromium = () => chromium.launch({executablePath: process.env.CHROMIUM, args: ['--disable-site-isolation-trials']});

export const launch = inFirefox ? launchFirefox : launchChromium;
