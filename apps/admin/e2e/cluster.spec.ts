/** A facility grows from one node to three in the browser, loses two of them, and goes on with the one that is left. */
import type { Page } from '@playwright/test'
import { addPerson, asOwner, signIn } from './calls.ts'
import { expect, expectAccessible, test } from './fixtures.ts'
import { clusterAddress, facility, nodeName, owner, startNode, type TestNode } from './node.ts'
import { addChannel, chooseAlarm, message, openChannel } from './talk.ts'
import { makeVendor } from './vendor.ts'

/** Hang guards: a node starts, joins and restores within seconds. */
const growTimeoutMs = 120_000
const testTimeoutMs = 900_000

const members = (page: Page) => page.getByRole('grid', { name: 'Nodes', exact: true })
const memberRow = (page: Page, name: string) => members(page).getByRole('row').filter({ hasText: name })
const addMenu = (page: Page) => page.getByRole('button', { name: 'Add node or site' })
const openTab = (page: Page, name: string) => page.getByRole('tab', { name }).click()

async function makeCluster(page: Page): Promise<void> {
  await page.getByRole('button', { name: 'Create cluster' }).click()
  const dialog = page.getByRole('dialog')
  // The node has the setting clusterAddress, so the dialog does not ask.
  await expect(dialog.getByText(`The other nodes will connect to ${clusterAddress},`)).toBeVisible()
  await dialog.getByRole('button', { name: 'Create cluster' }).click()
  await expect(page.getByRole('heading', { name: 'No fault tolerance' })).toBeVisible({
    timeout: growTimeoutMs,
  })
}

async function openAddDialog(page: Page) {
  await addMenu(page).click()
  await page.getByRole('menuitem', { name: 'Add node' }).click()
  const dialog = page.getByRole('dialog')
  // Nodes of other tests may be found on this machine; this one is named by its address.
  const other = dialog.getByLabel('Another node, by address')
  if (await other.isVisible()) await other.check()
  return dialog
}

async function addByCode(page: Page, added: TestNode, name: string): Promise<void> {
  const dialog = await openAddDialog(page)
  await dialog.getByLabel('Address').fill(`${clusterAddress}:${added.port}`)
  await dialog.getByLabel('Node name').fill(name)
  await dialog.getByLabel('Set-up code').fill('AAAA-AAAA')
  await dialog.getByRole('button', { name: 'Add node' }).click()
  await expect(dialog.getByLabel('Set-up code')).toHaveAttribute('aria-invalid', 'true')
  await expectAccessible(page)

  await dialog.getByLabel('Set-up code').fill(added.setupCode ?? '')
  await dialog.getByRole('button', { name: 'Add node' }).click()
  await expect(dialog.getByText(`${name} has joined the cluster`)).toBeVisible({ timeout: growTimeoutMs })
  await dialog.getByRole('button', { name: 'Close' }).last().click()
}

async function invite(page: Page): Promise<string> {
  await addMenu(page).click()
  await page.getByRole('menuitem', { name: 'Invite by code' }).click()
  const dialog = page.getByRole('dialog')
  await dialog.getByLabel('Valid for').selectOption({ label: '15 minutes' })
  await dialog.getByRole('button', { name: 'Create code' }).click()
  const code = dialog.getByText(/^HF1-/)
  await expect(code).toBeVisible()
  const text = (await code.textContent()) ?? ''
  await dialog.getByRole('button', { name: 'I have copied the code' }).click()
  return text
}

test('one node becomes three, and goes on alone after two are lost', async ({ page, context }) => {
  test.setTimeout(testTimeoutMs)
  await using vendor = await makeVendor({ runs: '0.1.0', brings: '0.2.0' })
  const { machineRoot } = vendor
  await using first = await startNode({ inCluster: true, machineRoot })
  await using second = await startNode({ inCluster: true, isSetUp: false, machineRoot })
  await using third = await startNode({ inCluster: true, isSetUp: false, machineRoot })
  const member = await addPerson(first)
  const ward = await addChannel(first, { members: [member.id] })
  const supervisors = await addChannel(first, { members: [] })
  await asOwner(first, (call) =>
    call('alarmPolicy.set', {
      channel: ward.id,
      templates: [{ name: 'Arrest', text: 'Cardiac arrest', ack: { withinMs: 10_000, from: 'any' } }],
      steps: [{ channels: [supervisors.id] }],
    }),
  )
  await signIn(context, first)

  await test.step('a single node says what a cluster gives, and becomes one', async () => {
    await page.goto(`${first.url}/nodes`)
    await openTab(page, 'Failover')
    await expect(page.getByRole('heading', { name: `${nodeName} is a single node` })).toBeVisible()
    await expectAccessible(page)
    await makeCluster(page)
    await openTab(page, 'All nodes')
    await expect(memberRow(page, nodeName).getByText('leader')).toBeVisible()
  })

  await test.step('a node is added by the code on its own screen', async () => {
    await addByCode(page, second, 'server-room-2')
    await expect(members(page).getByText('Online')).toHaveCount(2, { timeout: growTimeoutMs })
    await openTab(page, 'Failover')
    // It is there a moment before it votes.
    await expect(page.getByText('2 of 2 available')).toBeVisible({ timeout: growTimeoutMs })
  })

  await test.step('two nodes are updated only by somebody who knows that nobody can write meanwhile', async () => {
    await page.goto(`${first.url}/updates`)
    await page.locator('input[type=file]').setInputFiles(vendor.bundle)
    await page.getByRole('button', { name: 'Upload and check' }).click()
    await expect(page.getByText('A cluster of 2 is read-only while either node restarts')).toBeVisible()
    await page.getByRole('button', { name: 'Install 0.2.0 on 2 nodes' }).click()
    const dialog = page.getByRole('dialog')
    await expect(dialog.getByRole('button', { name: 'Install' })).toBeDisabled()
    await dialog.getByLabel('writes pause while a node restarts').check()
    await expect(dialog.getByRole('button', { name: 'Install' })).toBeEnabled()
    await expectAccessible(page)
    await dialog.getByRole('button', { name: 'Cancel' }).click()
    await page.goto(`${first.url}/nodes`)
  })

  await test.step('another one joins with an invitation, from its own first page', async () => {
    const code = await invite(page)
    const joining = await context.newPage()
    await joining.goto(third.url)
    await joining.getByLabel('Join a facility').check()
    await expectAccessible(joining)
    await joining.getByLabel('Set-up code').fill(third.setupCode ?? '')
    await joining.getByRole('button', { name: 'Continue' }).click()
    await joining.getByRole('button', { name: 'Join facility' }).click()
    await expect(joining.getByText('Paste the complete join code from a cluster member.')).toBeVisible()
    await expectAccessible(joining)
    await joining.getByLabel('Join code').fill(code)
    await joining.getByLabel('Node name').fill('server-room-3')
    await joining.getByRole('button', { name: 'Join facility' }).click()
    await expect(joining).toHaveURL(/\/login$/, { timeout: growTimeoutMs })

    // The people of the facility are there.
    await joining.getByRole('textbox', { name: 'Login name' }).fill(owner.name)
    await joining.getByRole('textbox', { name: 'Password', exact: true }).fill(owner.password)
    await joining.getByRole('button', { name: 'Sign in', exact: true }).click()
    await expect(joining.getByRole('heading', { name: 'Overview', level: 1 })).toBeVisible()
    await joining.getByRole('navigation').getByRole('link', { name: 'Nodes' }).click()
    await expect(joining.getByRole('heading', { name: 'Online', exact: true })).toBeVisible({
      timeout: growTimeoutMs,
    })
    await expect(memberRow(joining, 'server-room-3').getByText('this node')).toBeVisible()
    // The page's content security policy lets it fail over to the other members.
    const health = `https://${clusterAddress}:${second.port}/readyz`
    expect(await joining.evaluate(async (url) => (await fetch(url)).status, health)).toBe(200)

    // The clock and discovery procedures act on the node that answers, so another member's page must not offer them.
    for (const [tab, heading] of [
      ['time', 'Clock'],
      ['discovery', 'Node discovery'],
    ] as const) {
      await joining.goto(`${third.url}/nodes?id=server-room-1&tab=${tab}`)
      await expect(joining.getByRole('link', { name: 'Open server-room-1 in a new tab' })).toHaveAttribute(
        'href',
        new RegExp(`:${first.port}/nodes\\?id=server-room-1&tab=${tab}#from=`),
      )
      await expect(joining.getByRole('heading', { name: heading, exact: true })).toHaveCount(0)
    }
    await joining.close()
    // A browser has one session for all ports of a machine: signing in there ended the one here.
    await signIn(context, first)
    await page.goto(`${first.url}/nodes`)
  })

  await test.step('three healthy members, and what the removal of one would mean', async () => {
    await expect(page.getByRole('heading', { name: 'Online', exact: true })).toBeVisible({
      timeout: growTimeoutMs,
    })
    await expect(page.getByText('All 3 voters are available')).toBeVisible()
    await expect(page.getByRole('link', { name: /^server-room-\d, leader: Online$/ })).toBeVisible()
    await openTab(page, 'Failover')
    const used = page
      .getByRole('grid', { name: 'Invitations' })
      .getByRole('row')
      .filter({ hasText: 'Used by' })
    await expect(used.first().getByText('–')).toBeVisible()
    await expectAccessible(page)
    await openTab(page, 'All nodes')
    await memberRow(page, 'server-room-2').getByRole('button', { name: 'Actions', exact: true }).click()
    await page.getByRole('menuitem', { name: 'Remove…' }).click()
    const dialog = page.getByRole('dialog')
    await expect(dialog.getByRole('row', { name: 'Quorum 2 2' })).toBeVisible()
    await expect(dialog.getByRole('row', { name: 'Failures tolerated 1 0' })).toBeVisible()
    // The ring around the field that has the focus is not cut off.
    const room = await dialog.getByRole('textbox').evaluate((field) => {
      const body = field.closest('.pf-v6-c-modal-box__body')
      // On a low screen the dialog scrolls.
      body?.scrollTo(0, body.scrollHeight)
      return (body?.getBoundingClientRect().bottom ?? 0) - field.getBoundingClientRect().bottom
    })
    expect(room).toBeGreaterThanOrEqual(4)
    await dialog.getByRole('textbox').fill('server-room-3')
    await expect(dialog.getByRole('button', { name: 'Remove' })).toBeDisabled()
    await expectAccessible(page)
    await page.keyboard.press('Escape')
    await expect(dialog).toBeHidden()
  })

  await test.step('a bundle goes to all nodes, the first one is asked, and no other after it is stopped', async () => {
    await page.goto(`${first.url}/updates`)
    await page.locator('input[type=file]').setInputFiles(vendor.bundle)
    await page.getByRole('button', { name: 'Upload and check' }).click()
    await expect(page.getByText('Holdfast 0.2.0, signed by the vendor')).toBeVisible()
    await expect(page.getByText('quorum: 2 of 3 nodes stay available')).toBeVisible()
    await page.getByRole('button', { name: 'Install 0.2.0 on 3 nodes' }).click()
    await page.getByRole('dialog').getByRole('button', { name: 'Install' }).click()
    await expect(page.getByText('Updating to 0.2.0, one node at a time')).toBeVisible()
    await expect(page.getByText('Updating; clients fail over to the other nodes')).toHaveCount(1, {
      timeout: growTimeoutMs,
    })
    await expect(page.getByText('Pending', { exact: true })).toHaveCount(2)
    await expectAccessible(page)
    await page.getByRole('button', { name: 'Stop after this node' }).click()
    await expect(page.getByText('The update will stop after the current node')).toBeVisible()
    await page.goto(`${first.url}/nodes`)
  })

  await test.step('without quorum every page says that nothing new is accepted', async () => {
    await second.stop()
    await third.stop()
    await expect(page.getByRole('heading', { name: 'Read-only: the cluster rejects writes' })).toBeVisible({
      timeout: growTimeoutMs,
    })
    await expect(addMenu(page)).toBeHidden()
    await page.getByRole('link', { name: 'Overview' }).click()
    await expect(page.getByRole('heading', { name: 'Overview', level: 1 })).toBeVisible()
    await expect(page.getByText(/^Read-only:/)).toBeVisible()
    await expectAccessible(page)
  })

  await test.step('a person raises alarms without a quorum, and an unanswered one escalates', async () => {
    const bar = (text: string) => page.getByRole('alert').filter({ hasText: text })
    await openChannel(page, first, ward)
    const composer = page.getByRole('textbox', { name: `Message ${ward.name}` })
    await composer.fill('This must wait')
    await composer.press('Enter')
    await chooseAlarm(page, 'Important', 'Urgent')
    await composer.fill('Call me about bed 4')
    await composer.press('Enter')
    await expect(bar('Your message is ringing, but is not yet stored')).toBeVisible()
    await page.reload()
    await page.getByRole('button', { name: 'Raise alarm' }).click()
    await page.getByRole('button', { name: `Arrest #${ward.name}` }).click()
    await page.getByRole('dialog').getByRole('button', { name: 'Raise alarm' }).click()
    await expect(bar('2 of your messages are ringing')).toBeVisible()
    await expect(page.getByText('Ringing, but not yet stored')).toHaveCount(2)
    await expectAccessible(page)
    await expect(bar('1 alarm not yet stored')).toContainText(/Cardiac arrest.*escalation step 1/s, {
      timeout: growTimeoutMs,
    })
    await page.goto(first.url)
  })

  await test.step('the survivors are compared, and one goes on alone once its name is typed', async () => {
    await page.getByRole('link', { name: 'View nodes' }).click()
    await page.getByRole('button', { name: 'Recover from loss of quorum…' }).click()
    const dialog = page.getByRole('dialog')
    const survivors = dialog.getByRole('grid', { name: 'Cluster members' })
    await expect(
      survivors.getByRole('row').filter({ hasText: 'server-room-2' }).getByText('No', { exact: true }),
    ).toBeVisible()
    await expectAccessible(page)
    await dialog.getByRole('button', { name: 'Confirm the nodes are permanently lost' }).click()
    await expectAccessible(page)
    await dialog.getByRole('button', { name: 'Accept data loss' }).click()
    const go = dialog.getByRole('button', { name: 'Recover as the only member' })
    await dialog.getByRole('textbox').fill(`${facility} East`)
    await expect(go).toBeDisabled()
    await dialog.getByRole('textbox').fill(facility)
    await go.click()
    await expect(page.getByRole('heading', { name: 'No fault tolerance' })).toBeVisible({
      timeout: growTimeoutMs,
    })
    await expect(page.getByText(/^Read-only:/)).toBeHidden()
    await page.goto(`${first.url}/audit`)
    await expect(page.getByText('Cluster recovered from one node').first()).toBeVisible()
  })

  await test.step('the alarms and the escalation are stored once', async () => {
    await openChannel(page, first, ward)
    for (const text of ['This must wait', 'Call me about bed 4', 'Cardiac arrest'])
      await expect(message(page, text)).toHaveCount(1)
    await openChannel(page, first, supervisors)
    await expect(message(page, 'escalation step 1')).toHaveCount(1)
    await expect(page.getByText('not yet stored')).toHaveCount(0)
  })

  await test.step('who may not see the cluster is not shown it', async () => {
    await context.clearCookies()
    await signIn(context, first, member)
    await page.goto(`${first.url}/nodes`)
    await expect(page.getByRole('heading', { name: 'You do not have access to this page' })).toBeVisible()
    await expect(page.getByRole('link', { name: 'Nodes' })).toBeHidden()
  })
})
