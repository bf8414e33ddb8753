import { addPerson, asOwner, signIn } from './calls.ts'
import { expect, expectAccessible, test } from './fixtures.ts'
import { owner, runHoldfast, startNode } from './node.ts'
import { chooseAccountItem, sampleImage } from './talk.ts'

test('an owner invites an edge node for some channels, and takes it back', async ({
  page,
  context,
  node,
}) => {
  await signIn(context, node)
  await page.goto(`${node.url}/nodes`)
  await page.getByRole('button', { name: 'Add node or site' }).click()
  await page.getByRole('menuitem', { name: 'Invite an edge node' }).click()
  const dialog = page.getByRole('dialog')
  await dialog.getByRole('textbox', { name: 'Name' }).fill('pier')
  await dialog.getByLabel('Selected channels').check()
  await expectAccessible(page)
  await dialog.getByLabel('Channels of selected groups').check()
  await dialog.getByRole('button', { name: 'Create code' }).click()
  // None is chosen, and its field says nothing of that.
  await expect(dialog.getByRole('alert')).toContainText('Groups: ')
  await expectAccessible(page)
  await dialog.getByLabel('All channels', { exact: true }).check()
  await dialog.getByLabel('Recent history only').check()
  await dialog.getByLabel('Days of history').fill('14')
  await expect(dialog.getByText(/Estimated link traffic: .* per day/)).toBeVisible()
  await dialog.getByRole('button', { name: 'Create code' }).click()
  await expect(dialog.getByText(/^HFE1-/)).toBeVisible()
  await expectAccessible(page)
  await dialog.getByRole('button', { name: 'I have copied the code' }).click()
  const row = page.getByRole('grid', { name: 'Nodes', exact: true }).getByRole('row', { name: /pier/ })
  await expect(row).toContainText('Invited')
  await expectAccessible(page)
  await row.getByRole('button', { name: 'Actions', exact: true }).click()
  await page.getByRole('menuitem', { name: 'Link settings…' }).click()
  await dialog.getByLabel('Hourly quota for files').fill('5000')
  await expectAccessible(page)
  await dialog.getByRole('button', { name: 'Save' }).click()
  await row.getByRole('button', { name: 'Actions', exact: true }).click()
  await page.getByRole('menuitem', { name: 'Link settings…' }).click()
  await expect(dialog.getByLabel('Hourly quota for files')).toHaveValue('5000')
  await dialog.getByRole('button', { name: 'Cancel' }).click()
  await row.getByRole('button', { name: 'Actions', exact: true }).click()
  await page.getByRole('menuitem', { name: 'Remove…' }).click()
  await page.getByRole('dialog').getByRole('button', { name: 'Remove' }).click()
  await expect(row).toHaveCount(0)
})

test('an owner says since when an edge node was lost, and takes it back', async ({ page, context, node }) => {
  const { code } = await asOwner(node, (call) => call<{ code: string }>('edges.invite', { name: 'dock' }))
  const dataDir = test.info().outputPath('dock')
  await runHoldfast(['edge', 'join', code, '--data', dataDir, '--node', 'dock'])
  await signIn(context, node)
  await page.goto(`${node.url}/nodes`)
  const row = page.getByRole('grid', { name: 'Nodes', exact: true }).getByRole('row', { name: /dock/ })
  await row.getByRole('button', { name: 'Actions', exact: true }).click()
  await page.getByRole('menuitem', { name: 'Remove…' }).click()
  const dialog = page.getByRole('dialog')
  await dialog.getByLabel('The node may be lost or stolen').check()
  await expect(dialog.getByLabel('Lost since')).not.toHaveValue('')
  await expectAccessible(page)
  await dialog.getByRole('button', { name: 'Remove' }).click()
  const removed = page.getByRole('grid', { name: 'Removed edge nodes' }).getByRole('row', { name: /dock/ })
  await expect(removed).toContainText('ago')
  await removed.getByRole('button').click()
  await page.getByRole('menuitem', { name: 'Mark as not lost…' }).click()
  await expectAccessible(page)
  await dialog.getByRole('button', { name: 'Mark as not lost' }).click()
  await expect(removed).toContainText('not lost')
  await removed.getByRole('button').click()
  await page.getByRole('menuitem', { name: 'Mark as lost…' }).click()
  await dialog.getByLabel('Lost since').fill('')
  await dialog.getByRole('button', { name: 'Mark as lost' }).click()
  await expect(dialog.getByText('Enter a date and time.')).toBeVisible()
  await dialog.getByLabel('Lost since').fill('2026-01-02T03:04')
  await dialog.getByRole('button', { name: 'Mark as lost' }).click()
  await expect(dialog).toHaveCount(0)
})

test("an owner sees who can sign in at a site, and has a member's pages there during an outage", async ({
  page,
  context,
}) => {
  await using core = await startNode()
  const ana = await addPerson(core, { displayName: 'Ana Lindqvist-Oyelaran' })
  const { code } = await asOwner(core, (call) => call<{ code: string }>('edges.invite', { name: 'pier' }))
  const dataDir = test.info().outputPath('pier')
  await runHoldfast(['edge', 'join', code, '--data', dataDir, '--node', 'pier'])
  await using pier = await startNode({ dataDir, isSetUp: false })
  const list = `${core.url}/nodes?id=pier&tab=offline-sign-in`
  await signIn(context, core)
  await page.goto(list)
  await expect(page.getByText('Nobody has signed in at this site')).toBeVisible()
  await page.goto(`${core.url}/settings?tab=sign-in`)
  await page.getByLabel('Offline sign-in lease').fill('96')
  await page.getByRole('button', { name: 'Save' }).click()
  await expect(page.getByText('Settings saved')).toBeVisible()
  await page.goto(`${core.url}/settings?tab=devices`)
  await page.getByLabel('Approve automatically').check()
  await page.getByRole('button', { name: 'Save' }).click()
  await expect(page.getByText('Settings saved')).toBeVisible()
  await signIn(context, pier, ana)
  await signIn(context, pier)
  await page.goto(`${pier.url}/messages`)
  await chooseAccountItem(page, 'This browser')
  await page.getByRole('textbox', { name: 'Name of this browser' }).fill('Control room')
  await page.getByRole('button', { name: 'Enrol this browser' }).click()
  await expect(page.getByRole('dialog')).toContainText('Approved')
  await page.goto(list)
  await expect(page.getByText('1 person can sign in at this site for up to 96 hours')).toBeVisible()
  await expect(page.getByRole('row', { name: /Ana/ })).toContainText('No approved device')
  await expectAccessible(page)
  await pier.stop()
  await page.reload()
  await expect(page.getByText('this is the last known list')).toBeVisible()

  await core.stop()
  await pier.start()
  await context.clearCookies()
  await page.goto(`${pier.url}/login`)
  await page.getByRole('textbox', { name: /name/i }).fill(owner.name)
  await page.locator('input[type=password]').fill(owner.password)
  await page.keyboard.press('Enter')
  await expect(page.getByText('you have a member’s rights only')).toBeVisible()
  await expect(page).toHaveURL(/messages/)
  await expect(page.getByRole('link', { name: 'Nodes' })).toHaveCount(0)
  await page.goto(`${pier.url}/nodes`)
  await expect(page.getByText('not available in a session that was opened during an outage')).toBeVisible()
  await core.start()
  await expect(page).toHaveURL(/login/)
})

test('regression: at a site whose line is cut the messages open again, and what is written waits or comes back with the reason', {
  tag: '@cold',
}, async ({ page, context }) => {
  await using coreNode = await startNode()
  const ana = await addPerson(coreNode)
  const { quay, code } = await asOwner(coreNode, async (call) => ({
    quay: await call<{ id: string }>('channels.create', { name: 'quay', kind: 'group', members: [ana.id] }),
    ...(await call<{ code: string }>('edges.invite', { name: 'pier' })),
  }))
  const dataDir = test.info().outputPath('pier')
  await runHoldfast(['edge', 'join', code, '--data', dataDir, '--node', 'pier'])
  await using pier = await startNode({ dataDir, isSetUp: false })
  await signIn(context, pier, ana)
  await page.goto(`${pier.url}/messages`)
  await page.getByRole('button', { name: /^Account menu for/ }).click()
  await expect(page.getByRole('menu')).toContainText('· pier')
  await page.keyboard.press('Escape')
  await page.getByRole('button', { name: 'quay' }).click()
  await coreNode.stop()
  await expect(page.getByText('Link to the core is down').first()).toBeVisible()
  // A file is given up after a minute of tries; with this answer at once.
  await page.route(
    '**/files/uploads',
    (route) => route.fulfill({ status: 507, headers: { 'Holdfast-Error': 'disk-full' } }),
    { times: 1 },
  )
  const file = { name: 'crane.dat', mimeType: 'application/octet-stream', buffer: Buffer.from('log') }
  await page.locator('input[type=file][multiple]').setInputFiles(file)
  await expect(page.getByRole('button', { name: 'Try again' })).toBeVisible()
  await coreNode.start()
  await expect(page.getByRole('button', { name: 'Try again' })).toHaveCount(0)
  await page.getByRole('button', { name: 'Send', exact: true }).click()
  await expect(page.locator('article')).toContainText('crane.dat')
  await coreNode.stop()
  await expect(page.getByText('Link to the core is down').first()).toBeVisible()
  await page.reload()
  await page.getByRole('textbox', { name: /^Message / }).fill('the crane is down')
  await page.keyboard.press('Enter')
  await expect(page.getByText('Queued at this site until the link is restored')).toBeVisible()
  await page.reload()
  await expect(page.getByText('the crane is down')).toHaveCount(1)
  await page.goto(`${pier.url}/presence`)
  await expect(page.getByRole('row', { name: new RegExp(ana.name) })).toBeVisible()
  await page.goto(`${pier.url}/messages`)
  await pier.stop()
  await coreNode.start()
  await asOwner(coreNode, (call) => call('channels.removeMembers', { id: quay.id, members: [ana.id] }))
  await pier.start()
  await page.getByRole('button', { name: 'Review', exact: true }).click()
  const dialog = page.getByRole('dialog')
  await expect(dialog).toContainText('the crane is down')
  await expect(dialog).toContainText('You are not a member of this channel')
  await expectAccessible(page)
})

test('a direct conversation started during an outage continues when the link returns @full', async ({
  page,
  context,
}) => {
  await using core = await startNode()
  const [ana, zoe] = [await addPerson(core), 'Zoe Berg']
  await addPerson(core, { displayName: zoe })
  const { code } = await asOwner(core, (call) => call<{ code: string }>('edges.invite', { name: 'pier' }))
  const dataDir = test.info().outputPath('pier')
  await runHoldfast(['edge', 'join', code, '--data', dataDir, '--node', 'pier'])
  await using pier = await startNode({ dataDir, isSetUp: false })
  await signIn(context, pier, ana)
  await page.goto(`${pier.url}/messages`)
  await page.getByRole('button', { name: /^Account menu for/ }).click()
  await expect(page.getByRole('menu')).toContainText('· pier')
  await page.keyboard.press('Escape')
  await core.stop()
  await expect(page.getByText('Link to the core is down').first()).toBeVisible()
  await page.getByRole('button', { name: 'New conversation' }).click()
  await page.getByRole('menuitem', { name: 'Send a direct message…' }).click()
  await page.getByRole('combobox', { name: 'People' }).fill(zoe)
  const dialog = page.getByRole('dialog')
  await dialog.getByRole('option', { name: new RegExp(zoe) }).click()
  await dialog.getByRole('button', { name: 'Open', exact: true }).click()
  await page.getByRole('textbox', { name: /^Message / }).fill('the pump is off')
  await page.keyboard.press('Enter')
  const queued = page.getByText('Queued at this site until the link is restored')
  await expect(queued).toBeVisible()
  await core.start()
  await expect(queued).toHaveCount(0)
  await expect(page.locator('article')).toContainText('the pump is off')
  await expect(page.getByText('the pump is off')).toHaveCount(1)
  const list = page.getByRole('navigation', { name: 'Channels' })
  await expect(list.getByRole('button', { name: zoe })).toHaveCount(1)
})

test('a photo sent during an outage opens at the site at once, and reaches the core later @full', async ({
  page,
  context,
  contexts,
}) => {
  await using coreNode = await startNode()
  const [ana, ben] = [await addPerson(coreNode), await addPerson(coreNode)]
  const { code } = await asOwner(coreNode, async (call) => {
    await call('channels.create', { name: 'quay', kind: 'group', members: [ana.id, ben.id] })
    return call<{ code: string }>('edges.invite', { name: 'pier' })
  })
  const dataDir = test.info().outputPath('pier')
  await runHoldfast(['edge', 'join', code, '--data', dataDir, '--node', 'pier'])
  await using pier = await startNode({ dataDir, isSetUp: false })
  const other = await contexts.open()
  await signIn(context, pier, ana)
  await signIn(other, pier, ben)
  const reader = await other.newPage()
  for (const each of [page, reader]) {
    await each.goto(`${pier.url}/messages`)
    await each.getByRole('button', { name: 'quay' }).click()
  }
  await coreNode.stop()
  await expect(page.getByText('Link to the core is down').first()).toBeVisible()
  const file = { name: 'leak.png', mimeType: 'image/png', buffer: sampleImage }
  await page.locator('input[type=file][multiple]').setInputFiles(file)
  await page.getByRole('button', { name: 'Send', exact: true }).click()
  await expect(page.getByText('Queued at this site until the link is restored')).toBeVisible()
  const isDecoded = (image: HTMLImageElement) => image.naturalWidth > 0
  await expect.poll(() => reader.locator('[data-queued] img').evaluate(isDecoded)).toBe(true)
  await reader.getByRole('button', { name: 'Show leak.png' }).click()
  await expect.poll(() => reader.getByRole('dialog').locator('img').last().evaluate(isDecoded)).toBe(true)
  await coreNode.start()
  await expect(page.locator('article').getByRole('button', { name: 'Show leak.png' })).toBeVisible()
})
