import type { Locator, Page } from '@playwright/test'
import { expect, expectAccessible, test } from './fixtures.ts'
import { owner, startNode, type TestNode } from './node.ts'
import { addTalker, chooseAccountItem } from './talk.ts'

/** More than a full page of a table has; a trap in the order would go round for ever. */
const tabsMax = 400

/** Walks with the tabulator until `target` has the focus. */
async function tabTo(page: Page, target: Locator): Promise<void> {
  await expect(target).toBeVisible()
  for (let presses = 0; presses < tabsMax; presses += 1) {
    if (await target.evaluate((element) => element.matches(':focus'))) return
    await page.keyboard.press('Tab')
  }
  await expect(target, 'the tabulator never came to it').toBeFocused()
}

async function press(page: Page, target: Locator, key = 'Enter'): Promise<void> {
  await tabTo(page, target)
  await page.keyboard.press(key)
}

async function type(page: Page, target: Locator, text: string): Promise<void> {
  await tabTo(page, target)
  await page.keyboard.type(text)
}

const field = (page: Page, name: string) => page.getByRole('textbox', { name, exact: true })

test('a node is set up without a mouse', async ({ page }) => {
  await using node = await startNode({ isSetUp: false })
  await page.goto(node.url)
  await type(page, page.getByLabel('Set-up code'), node.setupCode ?? '')
  await page.keyboard.press('Enter')
  await type(page, page.getByRole('textbox', { name: 'Facility' }), 'Saint Brendan’s')
  await type(page, page.getByLabel('Node name'), 'tower-1')
  await page.keyboard.press('Enter')
  await type(page, page.getByLabel('Login name'), 'brendan')
  await type(page, field(page, 'Password'), owner.password)
  await type(page, page.getByRole('textbox', { name: 'Confirm password' }), owner.password)
  await page.keyboard.press('Enter')
  await press(page, page.getByLabel('I have printed or saved'), 'Space')
  await press(page, page.getByRole('button', { name: 'Open the overview' }))
  await expect(page.getByRole('heading', { name: 'Overview', level: 1 })).toBeVisible()
  await expectAccessible(page)
})

async function goTo(page: Page, title: string): Promise<void> {
  await press(page, page.getByRole('navigation', { name: 'Pages' }).getByRole('link', { name: title }))
  await expect(page).toHaveTitle(new RegExp(title.split(' ')[0] as string))
}

/** A browser that waits for approval, under the name that is returned. */
async function waitingDevice(page: Page, node: TestNode): Promise<string> {
  const name = `Keyed ${process.pid}`
  await page.goto(`${node.url}/messages`)
  await chooseAccountItem(page, 'This browser')
  await page.getByRole('textbox', { name: 'Name of this browser' }).fill(name)
  await page.getByRole('button', { name: 'Enrol this browser' }).click()
  await expect(page.getByRole('dialog')).toContainText('Waiting for approval')
  return name
}

test('signing in, adding a person, approving a device and writing to somebody need no mouse @full', async ({
  contexts,
  page,
  node,
}) => {
  const ana = await addTalker(contexts, node, `Ana Keys ${process.pid}`)
  const device = await waitingDevice(ana.page, node)
  await page.goto(`${node.url}/login`)
  await type(page, field(page, 'Login name'), owner.name)
  await type(page, field(page, 'Password'), owner.password)
  await page.keyboard.press('Enter')
  await expect(page.getByRole('heading', { name: 'Overview', level: 1 })).toBeVisible()

  await goTo(page, 'People & groups')
  const name = `keyed-${process.pid}`
  await press(page, page.getByRole('button', { name: 'Add a person' }))
  // The dialog has put the focus where the name goes.
  await expect(page.getByRole('textbox', { name: 'Login name' })).toBeFocused()
  await page.keyboard.type(name)
  await page.keyboard.press('Enter')
  const shown = page.getByRole('dialog', { name: `Password for ${name}` })
  await press(page, shown.getByRole('button', { name: 'I have shared the password' }))
  await expect(shown).toBeHidden()

  await test.step('a busy button keeps the focus in its dialog, and gets it back after a refusal', async () => {
    await press(page, page.getByRole('button', { name: 'Add a person' }))
    await type(page, page.getByRole('textbox', { name: 'Login name' }), name)
    const dialog = page.getByRole('dialog')
    const refusal = dialog.getByText(/already|taken/)
    await press(page, dialog.locator('button[type=submit]'))
    await expect(refusal).toBeVisible()
    await expect(dialog.locator(':focus')).toHaveCount(1)
    await page.keyboard.press('Escape')
    await expect(dialog).toBeHidden()
  })

  await goTo(page, 'User devices')
  await press(page, page.getByRole('button', { name: /devices? waiting for approval$/ }))
  await press(page, page.getByRole('button', { name: `Approve ${device}` }))
  await press(page, page.getByRole('dialog').getByRole('button', { name: 'Approve' }))
  await expect(page.getByText(`${device} approved`)).toBeVisible()
  const details = page.getByRole('grid').getByRole('button', { name: device, exact: true })
  await press(page, details)
  await expect(page.getByRole('heading', { name: device }).locator(':focus')).toHaveCount(1)
  await page.keyboard.press('Escape')
  await expect(details).toBeFocused()

  await goTo(page, 'Presence')
  await type(page, page.getByRole('textbox', { name: 'Search presence' }), ana.displayName)
  await press(page, page.getByRole('row', { name: ana.displayName }).getByRole('link', { name: 'Message' }))
  await type(page, page.getByRole('textbox', { name: `Message ${ana.displayName}` }), 'no mouse here')
  await page.keyboard.press('Enter')
  await expect(page.locator('article', { hasText: 'no mouse here' })).toBeVisible()
  await expectAccessible(page)
})
