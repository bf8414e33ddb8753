import type { Page } from '@playwright/test'
import { Contexts } from './contexts.ts'
import { expect, resize, test } from './fixtures.ts'
import { Guard } from './guard.ts'

const stateOf = (page: Page) =>
  page.evaluate(async () => ({
    cookie: document.cookie,
    stored: [
      localStorage.length,
      sessionStorage.length,
      (await indexedDB.databases()).length,
      (await caches.keys()).length,
    ],
    clipboard: (await navigator.permissions.query({ name: 'clipboard-read' })).state,
    size: [innerWidth, innerHeight],
  }))

test('a warm context keeps the cached UI for the next test, and nothing else', async ({
  browser,
  launchOptions,
  pool,
  node,
}) => {
  const guards = [new Guard(), new Guard()] as const
  const begin = (guard: Guard) => new Contexts({ browser, launchOptions, pool, guard })
  const load = async (page: Page) => {
    await page.goto(`${node.url}/login`)
    await expect(page.getByLabel('Login name')).toBeVisible()
  }

  await using first = begin(guards[0])
  const page = await first.openPage()
  await load(page)
  const clean = await stateOf(page)
  const context = page.context()
  await context.addCookies([{ name: 'left', value: 'behind', url: node.url }])
  await context.grantPermissions(['clipboard-read'])
  await resize(page, { width: 400, height: 800 })
  await page.evaluate(async () => {
    for (const storage of [localStorage, sessionStorage]) storage.setItem('left', 'behind')
    addEventListener('pagehide', () => localStorage.setItem('left', 'last'))
    await new Promise((opened) => indexedDB.open('left').addEventListener('success', opened))
    await caches.open('left')
  })
  for (const change of [
    () => context.setOffline(true),
    () => context.addInitScript(''),
    () => page.clock.install(),
  ])
    expect(change).toThrow('@cold')
  await first[Symbol.asyncDispose]()

  await using second = begin(guards[1])
  const next = await second.openPage()
  expect(next.context()).toBe(context)
  await load(next)
  expect(await stateOf(next)).toEqual(clean)
  const fetchedScripts = await next.evaluate(
    () =>
      (performance.getEntriesByType('resource') as PerformanceResourceTiming[]).filter(
        ({ name, transferSize }) =>
          name.endsWith('.js') &&
          transferSize > 0 &&
          document.querySelector(`script[src="${new URL(name).pathname}"]`),
      ).length,
  )
  expect(fetchedScripts).toBe(0)

  await test.step('only the guard of the current test sees faults', async () => {
    await next.evaluate(() => {
      reportError(new Error('Left uncaught'))
      document.head.append(Object.assign(document.createElement('base'), { href: '/' }))
    })
    await expect.poll(() => guards[1].faults.join()).toMatch(/Left uncaught.*Content Security Policy/s)
    expect(guards[0].faults).toEqual([])
  })
})
