// SPDX-License-Identifier: Apache-2.0
/**
 * The command aeron-view, and its page in a headless browser. With AERON_SCREENSHOTS=DIRECTORY, the tests save pictures
 * there.
 */
import { join } from 'node:path';
import { type Browser, chromium, type Locator, type Page } from 'playwright-core';
import { findChromium } from '../../../tools/ci/chromium.cjs';
import { Child } from '../../support/child.ts';
import { until } from '../../support/until.ts';

const PROGRAM = join(__dirname, '../../../packages/view/dist/bin/aeron-view.js');
const SCREENSHOTS = process.env['AERON_SCREENSHOTS'];
/** Only stops a test that hangs. */
const LIMIT_MS = 90_000;

jest.setTimeout(3 * LIMIT_MS);

export class Viewer {
  readonly page: Page;
  /** Exceptions, violations of the content policy, and requests to other hosts. */
  readonly complaints: string[] = [];
  readonly #browser: Browser;
  readonly #programs: Child[] = [];

  private constructor(browser: Browser, page: Page) {
    this.#browser = browser;
    this.page = page;
    page.setDefaultTimeout(LIMIT_MS);
    page.on('pageerror', (error) => this.complaints.push(String(error.stack)));
    page.on(
      'console',
      (message) => /Content.Security.Policy/.test(message.text()) && this.complaints.push(message.text()),
    );
    page.on('request', (request) => request.url().includes('//127.0.0.1:') || this.complaints.push(request.url()));
  }

  static async launch(): Promise<Viewer> {
    const executablePath = findChromium();
    if (executablePath === undefined) {
      throw new Error('these tests need Chromium: run node tools/ci/install-programs.mjs chromium, or set CHROMIUM');
    }
    const browser = await chromium.launch({ executablePath, args: ['--disable-gpu', '--disable-quic'] });
    return new Viewer(
      browser,
      await browser.newPage({ viewport: { width: 1280, height: 720 }, reducedMotion: 'reduce', locale: 'en-US' }),
    );
  }

  /** Starts aeron-view. @returns its URL. */
  serve(...args: string[]): Promise<string> {
    const program = new Child(PROGRAM, args);
    this.#programs.push(program);
    return until(
      () => /^Open (\S+)\n/m.exec(program.stdout)?.[1],
      () => `a URL: ${program.stderr}`,
      LIMIT_MS,
    );
  }

  async open(...args: string[]): Promise<void> {
    await this.page.goto(await this.serve(...args));
  }

  /** Presses a button with the keyboard. */
  press(name: string | RegExp): Promise<void> {
    return this.page.getByRole('button', { name, exact: true }).first().press('Enter');
  }

  /** Waits for visible text. All white space counts as one blank. */
  async sees(pattern: RegExp, within: Locator = this.page.locator('body')): Promise<void> {
    let text = '';
    const matches = async (): Promise<boolean> => {
      // biome-ignore lint/performance/useDomNodeTextContent: the tests check what is rendered
      text = (await within.innerText()).replace(/\s+/g, ' ');
      return pattern.test(text) || this.page.waitForTimeout(150).then(() => false);
    };
    await until(matches, () => `${pattern} in: ${text} ${this.complaints}`, LIMIT_MS);
  }

  /** @param fillMs time for the plots to fill. */
  async screenshot(name: string, fillMs = 300): Promise<void> {
    if (SCREENSHOTS !== undefined) {
      await this.page.waitForTimeout(fillMs);
      await this.page.evaluate('scrollTo(0, 0); document.activeElement.blur()');
      await this.page.screenshot({ path: join(SCREENSHOTS, `${name}.png`), fullPage: true, caret: 'initial' });
    }
  }

  async stopPrograms(): Promise<void> {
    await Promise.all(this.#programs.splice(0).map((program) => program.kill()));
  }

  async close(): Promise<void> {
    await this.stopPrograms();
    await this.#browser.close();
  }
}
