/* Saves a screenshot of the playground after a write and a crash: node screenshot.js PAGE PNG. CHROMIUM names the browser. */
import {pathToFileURL} from 'node:url';
import {chromium} from 'playwright-core';

const [file, path] = process.argv.slice(2);
const browser = await chromium.launch({executablePath: process.env.CHROMIUM});
const page = await browser.newPage({viewport: {width: 1366, height: 768}, reducedMotion: 'reduce'});
await page.goto(pathToFileURL(file).href);
const frame = page.frameLocator('iframe');
await page.locator('#election:not(.stale)').waitFor();
await page.locator('#more').click();
for (const [time, button] of [['0.3s', '#write'], ['0.45s', '#crash-leader'], ['0.598s']]) {
  await frame.locator('main[aria-busy=false]').waitFor({state: 'attached'});
  await frame.locator('#find').fill(time);
  await page.keyboard.press('Enter');
  if (button) await frame.locator(button).click();
}
await page.locator('#more').click();
await frame.locator('#find').waitFor({state: 'hidden'});
await page.mouse.move(0, 0);
await page.screenshot({path, animations: 'disabled'});
await browser.close();
