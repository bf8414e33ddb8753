import './scripts/lib/test-environment.ts'
import { availableParallelism } from 'node:os'
import { defineConfig } from '@playwright/test'

// Hang guards, not expectations: two cores run the browser, the node and the tests.
const testTimeoutMs = 240_000
const expectTimeoutMs = 30_000

/** Debian's browser, without its windows, which cost two fifths of the time: Playwright's own would have to be downloaded. */
const chromium = '/usr/bin/chromium-headless-shell'

/** The browser keeps to itself: it asks nobody for updates, lists or hints. */
const browserArgs = [
  '--disable-gpu',
  '--disable-quic',
  '--no-first-run',
  '--disable-background-networking',
  '--disable-component-update',
  '--disable-sync',
  '--disable-dev-shm-usage',
  // A synthetic microphone that needs no permission prompt.
  '--use-fake-device-for-media-stream',
  '--use-fake-ui-for-media-stream',
  // A facility's names, without its DNS.
  '--host-resolver-rules=MAP *.internal 127.0.0.1, MAP *.test 127.0.0.1',
  // Stands for an installed CA. Unlike `ignoreHTTPSErrors`, it also covers service workers.
  '--ignore-certificate-errors',
  // All pages of a context share 1 renderer, whose caches then serve later tests (apps/admin/e2e/contexts.ts).
  '--renderer-process-limit=1',
  '--disable-site-isolation-trials',
  '--window-size=1280,720',
  // The memory cache must hold the UI once per node. This switch replaces Playwright's, so it repeats those features.
  '--enable-features=MemoryCacheStrongReference:memory_cache_strong_ref_total_size_threshold/200000000,CDPScreenshotNewSurface,SkipListAccountsWithoutGaiaCookies',
  // The code cache belongs to the HTTP cache, so writing it would be wasted.
  '--v8-cache-options=none',
  // A page lives too briefly to repay the optimizing compilers and parallel collections, which cost 9 % of a story's processor time.
  '--js-flags=--no-opt --no-maglev --single-threaded-gc',
]
/** Chromium refuses its sandbox to root, who runs the tests in containers. */
const rootArgs = process.getuid?.() === 0 ? ['--no-sandbox'] : []

export default defineConfig({
  testDir: 'apps/admin/e2e',
  outputDir: 'test-results/e2e',
  workers: availableParallelism(),
  retries: 0,
  forbidOnly: true,
  timeout: testTimeoutMs,
  expect: { timeout: expectTimeoutMs },
  // The file of the JSON report is named by PLAYWRIGHT_JSON_OUTPUT_FILE; without it only the list is printed.
  reporter: process.env.PLAYWRIGHT_JSON_OUTPUT_FILE ? [['list'], ['json']] : [['list']],
  use: {
    headless: true,
    // The UI takes its language and date format from the browser.
    locale: 'en-GB',
    // Pages have the size of their window, because emulating a viewport empties the memory cache.
    viewport: null,
    // Each node of a test makes its own CA, which no browser knows.
    ignoreHTTPSErrors: true,
    // A service worker would hide requests from `page.route`. Offline stories allow it.
    serviceWorkers: 'block',
    screenshot: 'only-on-failure',
    // Costs a quarter of the time: npx playwright test --trace retain-on-failure NAME.
    trace: 'off',
    launchOptions: { executablePath: chromium, args: [...browserArgs, ...rootArgs] },
  },
})
