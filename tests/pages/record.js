/* Plays the animation on a page that `raftsim plot` wrote, and saves the animation's frames as PNG files. Usage:
 * node record.js PAGE FOLDER. The script controls the clock, so every recording has the same frames. CHROMIUM names the
 * browser. */
import {join} from 'node:path';
import {pathToFileURL} from 'node:url';
import {chromium} from 'playwright-core';

const FRAME_MS = 125, FRAMES_MOST = 200, [file, folder] = process.argv.slice(2);
const browser = await chromium.launch({executablePath: process.env.CHROMIUM});
const page = await browser.newPage({viewport: {width: 1180, height: 1000}});
await page.clock.install({time: 0});
await page.goto(pathToFileURL(file).href);
await page.locator('html[data-ready]').waitFor();
await page.clock.pauseAt(6e4);
await page.keyboard.press(' ');

const player = await page.locator('.player').boundingBox(), logs = await page.locator('#replicated').boundingBox();
const clip = {x: player.x - 8, y: player.y, width: player.width + 16, height: logs.y + logs.height - player.y};
for (let frame = 0, done = false; !done && frame < FRAMES_MOST; frame++) {
  await page.screenshot({path: join(folder, `frame-${String(frame).padStart(3, '0')}.png`), clip});
  done = /is the working leader/.test(await page.locator('#now').textContent());
  await page.clock.runFor(FRAME_MS);
}
await browser.close();
