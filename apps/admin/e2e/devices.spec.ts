import { readFile } from 'node:fs/promises'
import type { Page } from '@playwright/test'
import { approveDevice, showPending } from './approve-device.ts'
import { addPerson, asOwner, signIn } from './calls.ts'
import { expect, expectAccessible, test } from './fixtures.ts'
import { startNode } from './node.ts'
import { queryOverHttp } from './queries.ts'
import { addChannel, addTalker, chooseAccountItem, openChannel, write } from './talk.ts'

let made = 0

/** Enrols the browser of `page` under a name that no other spec uses. */
async function enrol(page: Page, url: string): Promise<string> {
  made += 1
  const name = `Radio ${process.pid}-${made}`
  await page.goto(`${url}/messages`)
  await chooseAccountItem(page, 'This browser')
  await page.getByRole('textbox', { name: 'Name of this browser' }).fill(name)
  await page.getByRole('button', { name: 'Enrol this browser' }).click()
  await expect(page.getByRole('dialog', { name: 'This browser as a device' })).toContainText(name)
  return name
}

test('a device waits, is approved with its key in view, is found by status, person and text, and is revoked with a reason', async ({
  contexts,
  page,
  context,
  node,
}) => {
  const ana = await addTalker(contexts, node, `Ana Devices ${process.pid}`)
  const name = await enrol(ana.page, node.url)
  const dialog = ana.page.getByRole('dialog', { name: 'This browser as a device' })
  await expect(dialog).toContainText('Waiting for approval')

  await signIn(context, node)
  await page.goto(`${node.url}/devices`)
  await expect(page.getByRole('button', { name: /waiting for approval/ })).toBeVisible()
  await expectAccessible(page)
  await approveDevice(page, name)
  await expect(page.getByText(`${name} approved`)).toBeVisible()
  await expect(page.getByRole('button', { name: `Approve ${name}` })).toHaveCount(0)
  await expect(dialog).toContainText('Approved')

  await page.getByRole('combobox', { name: 'Person' }).fill(ana.displayName)
  await page.getByRole('option', { name: new RegExp(ana.displayName) }).click()
  const row = page.getByRole('row', { name: new RegExp(name) })
  await expect(row).toBeVisible()
  await page.getByRole('button', { name: 'Revoked', exact: true }).click()
  await expect(page.getByText('No results')).toBeVisible()
  await page.getByRole('button', { name: 'Clear filters' }).click()
  await page.getByRole('textbox', { name: 'Search devices' }).fill('no such device')
  await expect(page.getByText('No results')).toBeVisible()

  await page.getByRole('textbox', { name: 'Search devices' }).fill(name)
  await row.getByRole('button', { name }).click()
  const detail = page.locator('.pf-v6-c-drawer__panel')
  await detail.getByRole('button', { name: 'Technical details' }).click()
  await expect(detail.getByText('Certificate serial')).toBeVisible()
  await detail.getByRole('button', { name: 'Show the certificate' }).click()
  await expect(detail.getByText('BEGIN CERTIFICATE')).toBeVisible()
  await expect(detail.getByRole('link', { name: 'Device approved' })).toBeVisible()
  await expectAccessible(page)

  await detail.getByRole('button', { name: 'Edit…' }).click()
  await page.getByRole('textbox', { name: 'Site' }).fill('north gate')
  await page.getByRole('textbox', { name: 'Tags' }).fill('patrol, spare')
  await page.getByRole('button', { name: 'Save' }).click()
  await expect(detail.getByText('north gate', { exact: true })).toBeVisible()
  await expect(detail.getByText('patrol')).toBeVisible()

  await detail.getByRole('button', { name: 'Revoke…' }).click()
  const confirm = page.getByRole('dialog', { name: new RegExp(`Revoke “${name}”`) })
  await confirm.getByRole('textbox', { name: 'Reason' }).fill('Lost on the ridge')
  await confirm.getByRole('button', { name: 'Revoke' }).click()
  await expect(detail.getByRole('link', { name: 'Device revoked' })).toBeVisible()
  await expect(detail.getByRole('button', { name: 'Revoke…' })).toHaveCount(0)
  // The session in which the device was shown ends with it.
  await expect(ana.page.getByText('Your session has ended')).toBeVisible()
})

test('regression: a second click at the same place approves no other device', async ({
  contexts,
  page,
  context,
  node,
}) => {
  const first = await enrol((await addTalker(contexts, node, 'Ana Keller')).page, node.url)
  const second = await enrol((await addTalker(contexts, node, 'Ben Osei')).page, node.url)
  await signIn(context, node)
  await page.goto(`${node.url}/devices`)
  await approveDevice(page, first)
  await expect(page.getByRole('button', { name: `Approve ${first}` })).toHaveCount(0)
  // The other one has moved to the place of the first.
  await page.getByRole('button', { name: `Approve ${second}` }).click()
  await expect(page.getByRole('dialog', { name: `Approve “${second}”?` })).toBeVisible()
  await page.keyboard.press('Escape')
  await expect(page.getByRole('dialog')).toHaveCount(0)
  await page.reload()
  await showPending(page)
  await expect(page.getByRole('button', { name: `Approve ${second}` })).toBeVisible()
})

test('the helpdesk sees and revokes devices, and is not offered to approve them @full', async ({
  contexts,
  page,
  context,
  node,
}) => {
  const ana = await addTalker(contexts, node, 'Ana Keller')
  const name = await enrol(ana.page, node.url)
  const ownersPage = await contexts.openPage()
  await signIn(ownersPage.context(), node)
  const ownersName = await enrol(ownersPage, node.url)
  await signIn(context, node, await addPerson(node, { role: 'helpdesk' }))
  await page.goto(`${node.url}/devices`)
  await showPending(page)
  // Regression: refusing a device of a person with a higher role was offered, and then forbidden.
  const waiting = page.getByRole('list', { name: 'Devices waiting for approval' })
  await expect(waiting.getByRole('button', { name: ownersName, exact: true })).toBeVisible()
  await expect(page.getByRole('button', { name: `Reject ${ownersName}` })).toHaveCount(0)
  await waiting.getByRole('button', { name: ownersName, exact: true }).click()
  await expect(page.getByRole('heading', { name: ownersName })).toBeVisible()
  await expect(page.getByRole('button', { name: 'Reject…' })).toHaveCount(0)
  await page.keyboard.press('Escape')
  await expect(page.getByRole('button', { name: `Reject ${name}` })).toBeVisible()
  await expect(page.getByRole('button', { name: `Approve ${name}` })).toHaveCount(0)
  await page.getByRole('button', { name: `Reject ${name}` }).click()
  await page.getByRole('dialog').getByRole('button', { name: 'Reject' }).click()
  await expect(page.getByRole('button', { name: `Reject ${name}` })).toHaveCount(0)
})

test('where only approved devices may talk, an enrolled browser proves its key to search @full', async ({
  contexts,
  page,
  context,
}) => {
  await using node = await startNode()
  const ana = await addTalker(contexts, node, 'Ana Keller')
  const channel = await addChannel(node, { members: [ana.id] })
  await queryOverHttp(ana.page, 'messages.search')
  await openChannel(ana.page, node, channel)
  await write(ana.page, channel.name, 'The quicksilver barometer fell.')
  const search = async (word: string) => {
    const asked = ana.page.waitForRequest(
      (request) => request.url().includes('/trpc/messages.search') && request.url().includes(word),
    )
    await ana.page.getByRole('button', { name: 'Search', exact: true }).click()
    await ana.page.keyboard.type(word)
    await ana.page.keyboard.press('Enter')
    return (await asked).headers().dpop
  }
  expect(await search('barometer')).toBeUndefined()

  const name = await enrol(ana.page, node.url)
  await signIn(context, node)
  await page.goto(`${node.url}/devices`)
  await approveDevice(page, name)
  await expect(ana.page.getByRole('dialog')).toContainText('Approved')
  await ana.page.getByRole('dialog').getByRole('button', { name: 'Close' }).last().click()
  const { token } = await asOwner(node, (call) =>
    call<{ token: string }>('tokens.create', { name: 'panel', channels: [channel.id], can: ['post'] }),
  )
  await asOwner(node, (call) => call('settings.update', { version: 1, deviceRequired: true }))

  const input = encodeURIComponent(JSON.stringify({ text: 'quicksilver' }))
  const unproven = await ana.page.request.get(`${node.url}/trpc/messages.search?input=${input}`)
  expect(await unproven.json()).toMatchObject({ error: { data: { holdfast: 'device-required' } } })
  expect(await search('quicksilver')).toEqual(expect.stringMatching(/^ey/))
  await expect(ana.page.locator('mark', { hasText: 'quicksilver' })).toBeVisible()

  // Only the list of open alarms tells a page of an alarm that began before it was loaded.
  const alarm = ana.page.getByRole('alert').filter({ hasText: 'to acknowledge' })
  const hook = `${node.url}/hooks/${channel.id}/${token}?ack=10m`
  expect((await page.request.post(hook, { data: 'Fire in hall 2' })).ok()).toBe(true)
  await expect(alarm).toContainText('Fire in hall 2')
  await ana.page.reload()
  await expect(alarm).toContainText('Fire in hall 2')
})

test('devices are approved by code, and one that goes offline is listed, watched and exported', async ({
  contexts,
  page,
  context,
}) => {
  await using node = await startNode()
  const ana = await addTalker(contexts, node, 'Ana Keller')
  const ben = await addTalker(contexts, node, 'Ben Osei')
  const [radio, spare] = [await enrol(ana.page, node.url), await enrol(ben.page, node.url)]
  const code = (await ana.page.getByText(/^\d{4}( \d{4}){4}$/).textContent()) ?? 'no code'
  await expect(ana.page.getByRole('img', { name: 'QR code that opens the approval' })).toBeVisible()
  await signIn(context, node)
  await page.goto(`${node.url}/devices`)
  await page
    .getByRole('row', { name: new RegExp(radio) })
    .getByRole('button', { name: radio })
    .click()
  await expect(page).toHaveURL(/\?id=/)
  // The address in the QR code.
  await page.goto(`${page.url()}&approve=1`)
  await expect(page.getByRole('dialog', { name: `Approve “${radio}”?` })).toContainText(code)

  await page.goto(`${node.url}/devices`)
  await expect(page.getByRole('row', { name: new RegExp(spare) })).toContainText('Ben Osei')
  await page.getByRole('checkbox', { name: 'Select this page' }).check()
  await page.getByRole('button', { name: 'Approve', exact: true }).click()
  const bulk = page.getByRole('dialog')
  await expect(bulk).toContainText(code)
  await bulk.getByRole('button', { name: 'Approve' }).click()
  await expect(bulk).toContainText('2 done')

  for (const talker of [ana, ben]) await talker.page.reload()
  await page.goto(`${node.url}/devices`)
  await expect(page.getByRole('row', { name: /Online/ })).toHaveCount(2)
  await ana.page.close()
  await page.goto(`${node.url}/devices?filter=offline`)
  const row = page.getByRole('row', { name: new RegExp(radio) })
  await expect(row).toContainText(/127\.0\.0\.1|::1/)
  await expect(page.getByRole('row', { name: new RegExp(spare) })).toHaveCount(0)
  const download = page.waitForEvent('download')
  await page.getByRole('button', { name: 'Export CSV' }).click()
  const csv = await readFile(await (await download).path(), 'utf8')
  expect(csv).toMatch(new RegExp(`${radio},.*,offline,.*holdfast-browser/\\d`))
  expect(csv).not.toContain(spare)

  await row.getByRole('button', { name: radio }).click()
  await expect(page.getByRole('list', { name: 'Connections' })).toContainText(/Offline since.*Connected from/)
  await page.getByRole('button', { name: 'Offline alert…' }).click()
  await page.getByRole('textbox', { name: 'Offline for' }).fill('15')
  await page.getByRole('button', { name: 'Save' }).click()
  await expect(page.getByText('After 15 minutes')).toBeVisible()
  await expect(page.getByRole('link', { name: 'Offline alert changed' })).toBeVisible()
  await expectAccessible(page)
})
