import type { Page } from '@playwright/test'
import { addPerson, asOwner, signIn } from './calls.ts'
import { expect, expectAccessible, resize, test } from './fixtures.ts'

const navigation = (page: Page) => page.getByRole('navigation', { name: 'Pages' })

test.describe('theme', () => {
  test('the choice is kept and painted before the page runs', { tag: '@cold' }, async ({
    page,
    context,
    node,
  }) => {
    await page.emulateMedia({ colorScheme: 'light' })
    await signIn(context, node)
    await page.goto(`${node.url}/settings`)
    const menu = page.getByRole('button', { name: /^Account menu/ })
    await menu.click()
    await page.getByRole('menuitem', { name: 'Dark theme' }).click()
    await expect(page.locator('html')).toHaveClass(/pf-v6-theme-dark/)

    // Without the program's scripts only the inline one runs: it alone must have painted the page dark.
    await page.route('**/*.js', (route) => route.abort())
    await page.reload({ waitUntil: 'domcontentloaded' })
    await expect(page.locator('html')).toHaveClass(/pf-v6-theme-dark/)
    await page.unroute('**/*.js')

    await page.reload()
    await menu.click()
    await expect(page.getByRole('menuitem', { name: 'Dark theme' })).toHaveAttribute('aria-current', 'true')
    await page.getByRole('menuitem', { name: 'System theme' }).click()
    await expect(page.locator('html')).not.toHaveClass(/pf-v6-theme-dark/)
    await page.emulateMedia({ colorScheme: 'dark' })
    await expect(page.locator('html')).toHaveClass(/pf-v6-theme-dark/)
  })
})

test.describe('navigation', () => {
  test('shows each role its own pages', async ({ page, context, node }) => {
    const status = ['Overview', 'System health']
    const daily = [
      ...status,
      'Messages',
      'People & groups',
      'Presence',
      'User devices',
      'Channels',
      'Equipment',
    ]
    const pages: Record<string, string[]> = {
      owner: [...daily, 'Nodes', 'Backups', 'Updates', 'Security', 'Audit', 'Settings'],
      operator: [...daily, 'Nodes', 'Backups', 'Updates', 'Settings'],
      auditor: [...status, 'Nodes', 'Updates', 'Security', 'Audit', 'Settings'],
      installer: [...status, 'Nodes', 'Updates', 'Settings'],
    }
    for (const [role, titles] of Object.entries(pages)) {
      await page.goto('about:blank')
      await signIn(context, node, role === 'owner' ? undefined : await addPerson(node, { role }))
      await page.goto(`${node.url}/settings`)
      await expect(navigation(page).getByRole('link')).toHaveText(titles)
      await expect(navigation(page).getByRole('link').last()).toBeInViewport({ ratio: 1 })
    }
  })

  test('a page that the role lacks says so, and the start page leads to one it has', async ({
    page,
    context,
    node,
  }) => {
    await signIn(context, node, await addPerson(node, { role: 'auditor' }))
    await page.goto(`${node.url}/devices`)
    await expect(page.getByRole('heading', { name: 'You do not have access to this page' })).toBeVisible()
    await context.clearCookies()
    await signIn(context, node, await addPerson(node))
    await page.goto(node.url)
    await expect(page).toHaveURL(/\/messages$/)
  })

  test('an address without a page says so', async ({ page, node }) => {
    const answer = await page.goto(`${node.url}/no/such/page`)
    expect(answer?.status()).toBe(404)
    await expect(page.getByRole('heading', { name: 'Page not found' })).toBeVisible()
    // It stands in a frame as every other page does.
    await expect(page.getByRole('banner').getByText('Holdfast')).toBeVisible()
    await expectAccessible(page)
  })

  test('a section of Settings opens without loading a page from the node', { tag: '@cold' }, async ({
    page,
    context,
    node,
  }) => {
    await signIn(context, node)
    await page.goto(`${node.url}/settings`)
    await page.route(`${node.url}/settings**`, (route) => route.abort())
    await page.getByRole('link', { name: 'Certificates' }).click()
    await expect(page.getByRole('heading', { name: 'Certificates', exact: true })).toBeVisible()
  })

  test('a page that lost its program to an update offers to reload @full', { tag: '@cold' }, async ({
    page,
    context,
    node,
  }) => {
    await signIn(context, node)
    await page.goto(`${node.url}/settings`)
    await expect(page.getByRole('heading', { name: 'Settings', level: 1 })).toBeVisible()
    await page.route('**/_next/static/chunks/**', (route) => route.fulfill({ status: 404 }))
    await navigation(page).getByRole('link', { name: 'Audit' }).click()
    await expect(page.getByRole('heading', { name: 'Part of this page could not be loaded' })).toBeVisible()
    await expectAccessible(page)
    await page.unroute('**/_next/static/chunks/**')
    await page.getByRole('button', { name: 'Reload' }).click()
    await expect(page.getByRole('heading', { name: 'Audit', level: 1 })).toBeVisible()
  })
})

test.describe('keyboard', () => {
  test('the skip link is first and leads past the navigation', async ({ page, context, node }) => {
    await signIn(context, node)
    await page.goto(`${node.url}/settings`)
    const advice = page.getByRole('main').getByRole('link', { name: 'Add it now' })
    await expect(advice).toBeVisible()
    await page.keyboard.press('Tab')
    const skip = page.getByRole('link', { name: 'Skip to content' })
    await expect(skip).toBeFocused()
    await page.keyboard.press('Enter')
    await page.keyboard.press('Tab')
    // The advice on top of the page, and then the page's own first thing.
    await expect(advice).toBeFocused()
    await page.keyboard.press('Tab')
    await page.keyboard.press('Tab')
    await expect(page.getByRole('link', { name: 'General' })).toBeFocused()
  })

  test('a dialog starts in its first field, and one that asks on the way back', async ({
    page,
    context,
    node,
  }) => {
    const { name } = await addPerson(node)
    await signIn(context, node)
    await page.goto(`${node.url}/channels`)
    await page.getByRole('button', { name: 'Create channel' }).first().press('Enter')
    await expect(page.getByRole('dialog').getByRole('textbox', { name: 'Name' })).toBeFocused()
    await page.keyboard.press('Escape')
    await page.goto(`${node.url}/people`)
    await page.getByRole('textbox', { name: 'Search people' }).fill(name)
    await page.getByRole('row', { name }).getByRole('button', { name: 'Actions', exact: true }).press('Enter')
    await page.getByRole('menuitem', { name: 'Suspend…' }).press('Enter')
    await expect(page.getByRole('dialog').getByRole('button', { name: 'Cancel' })).toBeFocused()
  })

  test('a page is reached and its sections are changed without a mouse @full', async ({
    page,
    context,
    node,
  }) => {
    await signIn(context, node)
    await page.goto(node.url)
    const link = navigation(page).getByRole('link', { name: 'Settings' })
    await expect(link).toBeVisible()
    await page.keyboard.press('Tab')
    for (
      let presses = 0;
      presses < 30 && !(await link.evaluate((element) => element.matches(':focus')));
      presses += 1
    )
      await page.keyboard.press('Tab')
    await expect(link).toBeFocused()
    // A focus that cannot be seen is of no use: the ring is an outline with a width.
    expect(
      await link.evaluate((element) => Number.parseFloat(getComputedStyle(element).outlineWidth)),
    ).toBeGreaterThan(0)
    await page.keyboard.press('Enter')
    await expect(page).toHaveURL(/\/settings/)
    await page.getByRole('link', { name: 'General' }).focus()
    await page.keyboard.press('Tab')
    await page.keyboard.press('Enter')
    await expect(page).toHaveURL(/tab=retention/)
  })
})

test('nothing is cut off at 360 pixels', async ({ page, context, node }) => {
  await resize(page, { width: 360, height: 800 })
  await page.goto(`${node.url}/login`)
  await expect(page.getByRole('heading', { name: 'Sign in' })).toBeVisible()
  await expectNoSidewaysScroll(page)
  await signIn(context, node)
  for (const path of [
    '/',
    '/settings',
    '/settings?tab=sign-in',
    '/nodes?tab=discovery',
    '/settings?tab=certificates',
    '/account',
  ]) {
    await page.goto(node.url + path)
    await expect(page.getByRole('heading', { level: 1 })).toBeVisible()
    await expect(page.getByRole('progressbar', { name: 'Loading' })).toHaveCount(0)
    await expectNoSidewaysScroll(page)
  }
  const toggle = page.getByRole('button', { name: 'Navigation' })
  await toggle.click()
  await navigation(page).getByRole('link', { name: 'Overview' }).click()
  await expect(page.getByRole('heading', { name: 'Overview', level: 1 })).toBeVisible()
})

test('tables fit between 800 and 1280 pixels, however long the names are @full', async ({
  page,
  context,
  node,
}) => {
  const name = `${'long'.repeat(12)}-${process.pid}`
  await asOwner(node, (call) =>
    call('channels.create', { name, kind: 'group', topic: 'berths and tides '.repeat(12), members: [] }),
  )
  const person = await addPerson(node, {
    displayName: 'Bartholomew of the Northern Harbour Watch '.repeat(2),
  })
  await signIn(context, node)
  for (const [path, row] of [
    ['/channels', name],
    ['/people', person.name],
  ] as const) {
    await page.goto(node.url + path)
    await page.getByRole('textbox', { name: /^Search / }).fill(row)
    const actions = page.getByRole('row', { name: row }).getByRole('button', { name: 'Actions', exact: true })
    for (const width of [1280, 1000, 800]) {
      await resize(page, { width, height: 720 })
      await expect(actions).toBeVisible()
      await expectNoSidewaysScroll(page)
      const table = page.getByRole('grid').first()
      expect(await table.evaluate((element) => element.scrollWidth - element.clientWidth)).toBeLessThan(2)
    }
  }
})

async function expectNoSidewaysScroll(page: Page) {
  const wide = await page.evaluate(() =>
    [document.documentElement, ...document.querySelectorAll('header, main, main section')]
      .filter((element) => element.scrollWidth > element.clientWidth + 1)
      .map(
        (element) =>
          `${element.tagName}.${element.className} ${element.scrollWidth} > ${element.clientWidth}`,
      ),
  )
  expect(wide).toEqual([])
}
