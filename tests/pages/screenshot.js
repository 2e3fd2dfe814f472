/* Saves a screenshot of the playground during its split vote: node screenshot.js PAGE PNG. CHROMIUM names the browser. */
import {pathToFileURL} from 'node:url';
import {chromium} from 'playwright-core';

const [file, path] = process.argv.slice(2);
const browser = await chromium.launch({executablePath: process.env.CHROMIUM});
const page = await browser.newPage({viewport: {width: 1400, height: 800}, reducedMotion: 'reduce'});
await page.goto(pathToFileURL(file).href);
const find = page.frameLocator('iframe:not(.loading)').locator('#find');
await find.fill('2.11s');
await find.press('Enter');
await find.fill('');
await find.blur();
await page.locator('#outdated').waitFor({state: 'hidden'});
await page.screenshot({path, animations: 'disabled'});
await browser.close();
