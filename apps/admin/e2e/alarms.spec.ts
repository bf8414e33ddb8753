import { readFile } from 'node:fs/promises'
import type { Page } from '@playwright/test'
import { addPerson, asOwner, mutate, signIn } from './calls.ts'
import { expect, expectAccessible, resize, test } from './fixtures.ts'
import { runHoldfast, startNode } from './node.ts'
import { addChannel, addTalker, chooseAlarm, message, openChannel, sampleImage } from './talk.ts'
import { countTones, playedTones } from './tones.ts'

const banner = (page: Page) => page.getByRole('alert').filter({ hasText: /to acknowledge/ })
const acknowledge = { name: 'Acknowledge', exact: true }

async function expectAccessibleAtBothWidths(page: Page) {
  for (const size of [
    { width: 390, height: 844 },
    { width: 1280, height: 720 },
  ]) {
    await resize(page, size)
    await expectAccessible(page)
  }
}

test('an alarm for everyone rings until it is acknowledged, and its sender follows the answers', async ({
  contexts,
  node,
}) => {
  const sigrid = await addTalker(contexts, node, 'Sigrid Berg')
  const ingrid = await addTalker(contexts, node, 'Ingrid Holm')
  const absent = await addPerson(node, { displayName: '=Maximiliane Konstantinopoulou-Featherstonehaugh' })
  const channel = await addChannel(node, { members: [sigrid.id, ingrid.id, absent.id] })
  const { page } = ingrid
  await page.addInitScript(countTones)
  await openChannel(page, node, channel)
  await page.getByRole('button', { name: 'Alarms' }).click()
  await expect(page.getByRole('heading', { name: 'No active alarms' })).toBeVisible()

  await openChannel(sigrid.page, node, channel)
  const field = sigrid.page.getByRole('textbox', { name: `Message ${channel.name}` })
  await field.fill('Evacuate berth 4')
  await chooseAlarm(sigrid.page, 'Alarm', 'Everyone must acknowledge')
  await sigrid.page.getByRole('combobox', { name: 'Deadline' }).selectOption('1 h')
  await expect(sigrid.page.getByText(/Cannot be rung now \(2 of 3\).*Maximiliane/)).toBeVisible()
  await expectAccessibleAtBothWidths(sigrid.page)
  await field.press('Enter')

  // Reading is not acknowledging, and the banner is on every page.
  await expect(banner(page)).toContainText(`1 alarm to acknowledge · From Sigrid Berg in ${channel.name}`)
  await expect(page).toHaveTitle(/^\(Urgent\)/)
  await expect.poll(() => playedTones(page)).toBeGreaterThan(0)
  await banner(page).getByRole('button', { name: 'Open message' }).click()
  await expect(message(page, 'Evacuate').getByRole('timer')).toContainText('Due in')
  await expectAccessibleAtBothWidths(page)

  await message(sigrid.page, 'Evacuate').getByRole('button', { name: 'Recipients' }).click()
  const panel = sigrid.page.getByRole('region', { name: 'Recipients' })
  const row = (name: string) => panel.getByRole('listitem').filter({ hasText: name })
  await expect(row('Ingrid')).toContainText(/Read.*Chat open/)
  await expect(row('Maximiliane')).toContainText(/Not received.*Cannot be rung/)
  const tones = await playedTones(page)
  const remind = () => panel.getByRole('button', { name: 'Remind', exact: true }).click()
  await remind()
  await expect(panel.getByRole('button', { name: 'Reminder sent' })).toBeVisible()
  // A ring within 3 s of the previous one is silent, so only the second reminder is certain to sound.
  await remind()
  await expect.poll(() => playedTones(page)).toBeGreaterThan(tones)

  await page.goto(`${node.url}/account`)
  await expect(banner(page)).toContainText('Evacuate berth 4')
  await banner(page).getByRole('button', acknowledge).press('Enter')
  await expect(banner(page)).toHaveCount(0)
  await expect(page.getByRole('main')).toBeFocused()
  await expect(row('Ingrid')).toContainText('Acknowledged at')
  await expect(message(sigrid.page, 'Evacuate')).toContainText('1 of 3 acknowledged')
  await expectAccessibleAtBothWidths(sigrid.page)

  const download = sigrid.page.waitForEvent('download')
  await panel.getByRole('button', { name: 'Export CSV' }).click()
  const csv = await readFile(await (await download).path(), 'utf8')
  expect(csv).toMatch(/reachable\W+needsHelp\W+silenced\W+viaEscalation\W+hasLeft/)
  expect(csv).toMatch(/helpEndedAt\W+status\W*\r\n/)
  expect(csv).toContain("'=Maximiliane")
  expect(csv).toMatch(/Ingrid Holm.*true.*true.*true/)

  await panel.getByRole('button', { name: 'Cancel alarm' }).click()
  await sigrid.page.getByRole('dialog').getByRole('button', { name: 'Cancel alarm' }).click()
  await openChannel(page, node, channel)
  await expect(message(page, 'Evacuate')).toContainText(/Cancelled by .Sigrid Berg. at/)

  await panel.getByRole('button', { name: 'Close panel' }).click()
  await message(sigrid.page, 'Evacuate').getByRole('button', { name: 'Timeline' }).click()
  const timeline = sigrid.page.getByRole('region', { name: 'Timeline' })
  const event = (title: string) => timeline.getByRole('listitem').filter({ hasText: title })
  await expect(event('Not rung').filter({ hasText: 'Maximiliane' })).toContainText(
    'No pager or chat is connected',
  )
  await expect(event('Acknowledged')).toContainText('Ingrid Holm')
  await expectAccessible(sigrid.page)
  await timeline.getByRole('searchbox').fill('maxi')
  await expect(event('Acknowledged')).toHaveCount(0)
  await timeline.getByRole('checkbox', { name: 'Only me' }).check()
  await expect(timeline.getByRole('status')).toContainText('no ring for you')
})

test('several alarms share one banner, and each is taken or cleared', async ({ contexts, node }) => {
  const sigrid = await addTalker(contexts, node, 'Sigrid Berg')
  const ingrid = await addTalker(contexts, node, 'Ingrid Holm')
  const channel = await addChannel(node, { members: [sigrid.id, ingrid.id] })
  const { page } = ingrid
  const ack = { withinMs: 600_000, from: 'any' }
  const post = (text: string, fields: object) =>
    mutate(sigrid.page.context().request, node, 'messages.post', { channel: channel.id, text, ...fields })
  await page.addInitScript(countTones)
  await openChannel(page, node, channel)
  await page.getByRole('button', { name: 'Channel menu' }).click()
  await page.getByRole('menuitemradio', { name: 'Mute' }).click()
  await openChannel(sigrid.page, node, channel)
  await post('Door open', { ack, priority: 'normal' })
  await post('Smoke in the store', { ack: { ...ack, withinMs: 1_000 } })
  await post('Tank level high', { ack, alarmKey: 'tank' })
  await post('Pump failed', { ack, alarmKey: 'pump' })
  await post('Pump still failed', { ack, alarmKey: 'pump' })
  await expect(banner(page)).toContainText(/^Smoke in the store4 alarms to acknowledge/)
  await banner(page).getByRole('button', { name: 'Pump still failed' }).click()
  await expect(banner(page)).toContainText(/^Pump still failed.*not acknowledged:Pump failed.*Alarm updated/)
  await expect(page.getByRole('alert').filter({ hasText: /urgent message/i })).toHaveCount(0)
  await expect(message(page, 'Smoke')).toContainText('Overdue')

  // Only the message with the current text has the card, which is red only while the alarm rings.
  const pump = message(page, 'Pump still failed')
  await expect(message(page, 'Pump failed').first()).toContainText('Earlier text of an alarm')
  await expect(pump).toContainText(/Ringing Urgent/)
  await expect(pump.getByText('Urgent')).toHaveCount(1)
  await pump.getByRole('button', acknowledge).press('Enter')
  await expect(message(sigrid.page, 'Pump still failed')).toContainText(/Taken by .Ingrid Holm. at/)
  await expect(pump.locator('[data-state=taken]').first()).toContainText('Still active')
  await expect(pump.locator('[data-state=ringing]')).toHaveCount(0)
  await expect(pump.locator('[data-state=taken]').first()).toBeFocused()
  await post('Tank level normal', { alarmKey: 'tank', allClear: true })
  await expect(message(page, 'Tank level high')).toContainText('All-clear at')

  await banner(page).getByRole('button', { name: 'View all' }).click()
  const rows = (name: string) => page.getByRole('list', { name, exact: true }).locator('> li')
  const tab = (name: string) =>
    page.getByRole('navigation', { name: 'Alarm states' }).getByRole('button', { name })
  await expect(page.getByRole('button', { name: 'Alarms 2' })).toBeVisible()
  await expect(rows('Active')).toHaveText([
    /^Ringing Urgent.*Smoke/,
    /^Ringing Normal.*Door/,
    /^Cleared.*Tank.*Not acknowledged/,
    /^Taken.*Pump still failed/,
  ])
  await expect(rows('Active').nth(2).getByRole('timer')).toHaveCount(0)
  await expect(banner(page)).toContainText('Newest:')
  await expectAccessibleAtBothWidths(page)

  await test.step('the filters are in the address', async () => {
    await tab('Ringing 2').click()
    await page.getByRole('searchbox', { name: 'Search alarms' }).fill('door')
    await expect(page).toHaveURL(/state=ringing&search=\w+$/)
    await page.reload()
    await expect(rows('Ringing')).toHaveText([/Door open/])
    await page.getByRole('button', { name: 'Clear filters' }).click()
    await expect(page.getByRole('searchbox', { name: 'Search alarms' })).toHaveValue('')
    await tab('Active 4').click()
  })

  await test.step('the wall view has the counts, and keeps the banner', async () => {
    await page.getByRole('button', { name: 'Wall view' }).click()
    await expect(page).toHaveURL(/view=alarms&wall=1$/)
    await expect(page.getByRole('region', { name: 'Alarms' })).toContainText(/2 Ringing1 Cleared1 Taken/)
    await expect(banner(page)).toBeVisible()
    await expectAccessible(page)
    await page.getByRole('button', { name: 'Exit wall view' }).click()
  })

  await test.step('the focus stays in the list', async () => {
    await page.mouse.move(0, 0)
    await page.getByRole('button', { name: 'Alarms 2' }).press('F6')
    await expect(page.locator(':focus')).toContainText(/^Ringing.*Smoke/)
    await rows('Active').nth(2).getByRole('button', acknowledge).press('Enter')
    await expect(rows('Active')).toHaveCount(3)
    await expect(page.locator(':focus')).toContainText('Pump still failed')
    await page.keyboard.press('ArrowUp')
    await expect(page.locator(':focus')).toContainText('Door open')
    await post('Pump runs', { alarmKey: 'pump', allClear: true })
    await expect(rows('Active')).toHaveCount(2)
  })

  await page.getByRole('button', { name: 'Acknowledge all on screen (2)' }).click()
  await expect(banner(page)).toHaveCount(0)
  await tab('History').click()
  await expect(rows('History')).toHaveCount(4)
  await expect(rows('History').first()).toContainText(/^Ended.*Pump still failed.*Taken by.*All-clear at/)
  await tab('Active 0').click()

  await test.step('a row is red only while its alarm rings, and Mark all as read does not answer it', async () => {
    const row = page.locator(`button[data-channel="${channel.id}"]`)
    await expect(row).not.toContainText('Urgent')
    await post('Boiler too hot', { ack, priority: 'urgent', alarmKey: 'boiler' })
    await expect(row).toContainText('Urgent')
    // The ring can arrive before its message, and Mark all as read covers only the messages that have arrived.
    await expect(row.locator('[data-text="Boiler too hot"]')).toBeAttached()
    await page.keyboard.press('Shift+Escape')
    await expect(row).not.toContainText('unread')
    await expect(row).toContainText('Urgent')
    await post('Boiler normal', { alarmKey: 'boiler', allClear: true })
    await expect(row).not.toContainText('Urgent')
    await banner(page).getByRole('button', acknowledge).press('Enter')
    await expect(banner(page)).toHaveCount(0)
  })

  await test.step('a normal alarm rings in a muted channel, and a member shelves it', async () => {
    const { token } = await asOwner(node, (call) =>
      call<{ token: string }>('tokens.create', {
        ...{ name: `freezer-${channel.name}`, channels: [channel.id], can: ['post'] },
        alarmRule: { ack, keepsPriority: true },
      }),
    )
    const tones = await playedTones(page)
    await page.request.post(`${node.url}/hooks/${channel.id}/${token}`, {
      data: 'Freezer is warm',
      headers: { 'content-type': 'text/plain' },
    })
    await expect.poll(() => playedTones(page)).toBeGreaterThan(tones)
    await rows('Active').getByRole('button', { name: 'More' }).click()
    await page.getByRole('menuitem', { name: 'Shelve' }).click()
    await page.getByRole('dialog').getByLabel('Reason').fill('Defrosting')
    await page.getByRole('dialog').getByRole('button', { name: 'Shelve' }).click()
    await expect(banner(page)).toHaveCount(0)
    await expect(message(sigrid.page, 'Freezer is warm')).toContainText('Shelved by')
    await expect(sigrid.page.getByRole('button', { name: /^Shelved/ })).toContainText('Freezer is warm')
    await expect(sigrid.page.locator('p', { hasText: /Shelved ".*" for 1 h:/ })).toContainText(
      'Freezer is warm',
    )
    await expect(rows('Active')).toHaveText([/^Shelved.*Shelved by .Ingrid Holm. until.*Defrosting/])
    await expect(page.getByRole('button', { name: 'Unshelve' })).toHaveCount(1)
    await expect(page.getByRole('main').getByText('Defrosting')).toHaveCount(1)
    await rows('Active').getByRole('button', { name: 'Unshelve' }).press('Enter')
    await expect(banner(page)).toContainText('1 alarm to acknowledge')
    await expect(page.locator(':focus')).toContainText(/^Ringing.*Freezer is warm/)
  })

  await test.step('a taken alarm is handed back to the others, who escalate it', async () => {
    await rows('Active').getByRole('button', acknowledge).press('Enter')
    await expect(banner(page)).toHaveCount(0)
    await message(sigrid.page, 'Freezer is warm').getByText('Taken by').waitFor()
    await tab('History').click()
    await rows('History').first().getByRole('button', { name: 'More' }).click()
    await page.getByRole('menuitem', { name: 'Hand back' }).click()
    await expect(banner(sigrid.page)).toContainText(/Handed back by .Ingrid Holm/)
    await banner(sigrid.page).getByRole('button', { name: 'Escalate now' }).click()
    await tab('Active').click()
    await expect(rows('Active')).toHaveText([/^Ringing.*Escalated by .Sigrid Berg/])
    await expect(rows('Active')).not.toContainText('Overdue')
  })

  await test.step('a fault rings again when its taker is removed', async () => {
    await rows('Active').getByRole('button', acknowledge).press('Enter')
    await post('Gate open', { ack, alarmKey: 'gate' })
    await rows('Active').filter({ hasText: 'Gate open' }).getByRole('button', acknowledge).press('Enter')
    await expect(message(sigrid.page, 'Gate open')).toContainText('Taken by')
    await asOwner(node, (call) =>
      call('channels.setMemberRole', { id: channel.id, person: sigrid.id, role: 'manager' }),
    )
    await sigrid.page.getByRole('button', { name: /^Show \d+ members/ }).click()
    await sigrid.page.getByRole('button', { name: 'Manage Ingrid Holm' }).click()
    await sigrid.page.getByRole('menuitem', { name: 'Remove from channel' }).click()
    await expect(sigrid.page.getByRole('dialog')).toContainText(/becomes a gap.*ring again/)
    await sigrid.page.getByRole('button', { name: 'Remove', exact: true }).click()
    await expect(message(sigrid.page, 'Gate open')).toContainText('Not cleared')
  })
})

test('a photo and a voice note are in their alarm, and a late voice note asks again', async ({
  contexts,
  node,
}) => {
  const sigrid = await addTalker(contexts, node, 'Sigrid Berg')
  const ingrid = await addTalker(contexts, node, 'Ingrid Holm')
  const channel = await addChannel(node, { members: [sigrid.id, ingrid.id] })
  const { page } = ingrid
  await page.goto(`${node.url}/account`)
  await openChannel(sigrid.page, node, channel)
  const field = sigrid.page.getByRole('textbox', { name: `Message ${channel.name}` })

  const photo = { name: 'valve.png', mimeType: 'image/png', buffer: sampleImage }
  await sigrid.page.locator('input[type=file][multiple]').setInputFiles(photo)
  await field.fill('Close this valve')
  await chooseAlarm(sigrid.page, 'Alarm')
  await field.press('Enter')
  await expect(banner(page).getByRole('img', { name: 'valve.png' })).toBeVisible()
  await expectAccessibleAtBothWidths(page)
  await banner(page).getByRole('button', acknowledge).press('Enter')
  await expect(banner(page)).toHaveCount(0)

  const upload = Promise.withResolvers<void>()
  await sigrid.page.route('**/files/uploads', (route) => upload.promise.then(() => route.continue()))
  await field.fill('Chlorine in room 4')
  await chooseAlarm(sigrid.page, 'Alarm')
  await sigrid.page.getByRole('button', { name: 'Record a voice note' }).press('Enter')
  const recording = sigrid.page.getByRole('region', { name: 'New voice note' })
  await expect(recording).toContainText(/0:0[1-9]/)
  await recording.getByRole('button', { name: 'Send' }).click()
  await expect(field).toHaveValue('')
  await expect(banner(page)).toContainText(/Chlorine in room 4\s+A voice note follows/)
  await banner(page).getByRole('button', acknowledge).press('Enter')
  await expect(message(sigrid.page, 'A voice note follows')).toContainText('Taken by')
  upload.resolve()
  await expect(banner(page).getByRole('button', { name: 'Play voice note' })).toBeVisible()
  await expect(banner(page)).toContainText('Chlorine in room 4')
  await expectAccessibleAtBothWidths(page)
})

test('during an outage, urgent messages and alarms ring at the site, and an alarm is taken there', async ({
  page: ana,
  context,
  contexts,
}) => {
  await using core = await startNode()
  const people = [
    await addPerson(core, { displayName: 'Ana Keller' }),
    await addPerson(core, { displayName: 'Ben Dahl' }),
  ] as const
  const quay = await addChannel(core, { members: people.map(({ id }) => id) })
  const { code } = await asOwner(core, async (call) => {
    await call('messages.post', { channel: quay.id, text: 'Before the outage', priority: 'urgent' })
    return call<{ code: string }>('edges.invite', { name: 'pier' })
  })
  const dataDir = test.info().outputPath('pier')
  await runHoldfast(['edge', 'join', code, '--data', dataDir, '--node', 'pier'])
  await using pier = await startNode({ dataDir, isSetUp: false })
  const ben = await contexts.openPage()
  await signIn(context, pier, people[0])
  await signIn(ben.context(), pier, people[1])
  await openChannel(ana, pier, quay)
  await ben.goto(`${pier.url}/presence`)
  const urgent = ben.getByRole('alert').filter({ hasText: /urgent message/i })
  await expect(urgent).toContainText('Before the outage')
  await core.stop()
  await expect(ana.getByText('Link to the core is down').first()).toBeVisible()

  await chooseAlarm(ana, 'Important', 'Urgent')
  await ana.locator('textarea').fill('Man overboard')
  await ana.locator('textarea').press('Enter')
  await expect(urgent).toContainText('Man overboard')
  await ben.reload()
  await expect(urgent).toContainText('2 urgent messages · From Ana Keller')
  await urgent.getByRole('button', { name: 'Open message' }).click()
  await expect(ben.getByRole('main').getByText('Man overboard')).toBeInViewport()
  await expect(urgent).toHaveCount(0)

  const queued = (page: Page) => page.locator('[data-queued]', { hasText: 'valve 3' })
  await ana.locator('textarea').fill('Close valve 3')
  await chooseAlarm(ana, 'Alarm')
  await ana.locator('textarea').press('Enter')
  await expect(banner(ben)).toContainText('Close valve 3')
  await ben.reload()
  await expect(banner(ben)).toContainText('Close valve 3')
  await queued(ana).getByRole('button', { name: 'More', exact: true }).click()
  await ana.getByRole('menuitem', { name: 'Recipients' }).click()
  await queued(ben).getByRole('button', acknowledge).click()
  await expect(banner(ben)).toHaveCount(0)
  await expect(queued(ana)).toContainText(/Taken by .Ben Dahl. at/)
  await expect(ana.getByRole('region', { name: 'Recipients' })).toContainText(/Ben Dahl.*Acknowledged at/)

  await core.start()
  for (const page of [ana, ben])
    await expect(message(page, 'valve 3')).toContainText(/Taken by .Ben Dahl. at/)
  await expect(banner(ben)).toHaveCount(0)
})
