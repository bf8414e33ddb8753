import { type Locator, type Page, request } from '@playwright/test'
import { addPerson, asOwner, mutate, signIn } from './calls.ts'
import { expect, expectAccessible, test } from './fixtures.ts'
import { runHoldfast, startNode } from './node.ts'
import { addChannel, chooseAccountItem, chooseAction, chooseAlarm, message, openChannel } from './talk.ts'
import { countTones, playedTones } from './tones.ts'

const banner = (page: Page) => page.getByRole('alert').filter({ hasText: /to acknowledge/ })
const press = (scope: Page | Locator, name: string) =>
  scope.getByRole('button', { name, exact: true }).click()

test('a site plans a duty role, then hands over, silences and clears an alarm during an outage', async ({
  page: ana,
  context,
  contexts,
}) => {
  await using core = await startNode()
  const manager = await addPerson(core, { displayName: 'Ana Keller' })
  const member = await addPerson(core, { displayName: 'Ben Dahl' })
  const channel = await addChannel(core, { members: [manager.id, member.id] })
  const [{ token }, { code }] = await asOwner(core, (call) =>
    Promise.all([
      call<{ token: string }>('tokens.create', { name: 'plc', channels: [channel.id], can: ['post'] }),
      call<{ code: string }>('edges.invite', { name: 'pier' }),
      call('channels.setMemberRole', { id: channel.id, person: manager.id, role: 'manager' }),
    ]),
  )
  const dataDir = test.info().outputPath('pier')
  await runHoldfast(['edge', 'join', code, '--data', dataDir, '--node', 'pier'])
  await using pier = await startNode({ dataDir, isSetUp: false })
  await using plc = await request.newContext({
    ignoreHTTPSErrors: true,
    extraHTTPHeaders: { authorization: `Bearer ${token}` },
  })
  const post = (text: string, more = {}) =>
    mutate(plc, pier, 'messages.post', { channel: channel.id, text, priority: 'urgent', ...more })
  const ben = await contexts.openPage()
  await ben.addInitScript(countTones)
  await signIn(context, pier, manager)
  await signIn(ben.context(), pier, member)
  const dialog = ana.getByRole('dialog')

  await test.step('plan and alarm settings', async () => {
    await ana.goto(`${pier.url}/messages?view=duty`)
    await press(ana, 'Create role')
    await dialog.getByLabel('Name').fill('Electrician')
    await dialog.getByRole('combobox', { name: 'Channel' }).selectOption(channel.id)
    await press(dialog, 'Create')
    await press(ana, 'Create plan')
    await press(dialog, 'Use a template')
    await expect(dialog.getByLabel('First day')).toHaveCount(1)
    await press(dialog, 'Paste a table')
    await dialog.getByLabel('Cells from a spreadsheet').fill('\t\t\tDay 1\nAll day\t0:00\t24:00\tAnna Keller')
    await press(dialog, 'Fill the grid')
    await press(dialog, 'Preview')
    await expect(dialog.getByRole('alert')).toContainText('There is no person or group "Anna Keller"')
    await dialog.getByRole('alert').getByRole('button').click()
    await ana.keyboard.type('kell')
    await press(dialog, 'Add Ana Keller')
    // Another manager's change while the dialog is open is no conflict.
    await mutate(ana.request, pier, 'duty.update', { role: 'Electrician', timeZone: 'Europe/Oslo' })
    await press(dialog, 'Preview')
    await expect(dialog.getByRole('region', { name: 'Preview' })).toContainText(
      /Before.*Nobody.*After.*Ana Keller/,
    )
    await expectAccessible(ana)
    await press(dialog, 'Save')
    await expect(ana.getByRole('button', { name: 'You are on duty Electrician' })).toBeVisible()
    await ana.getByRole('region', { name: 'Calendar' }).getByRole('listitem').last().click()
    await press(dialog, 'Add override')
    await press(dialog, 'Add Ben Dahl')
    const start = dialog.locator('[type=datetime-local]').first()
    const plannedStart = await start.inputValue()
    await start.fill('2027-10-31T02:30')
    await expect(dialog.getByRole('checkbox', { name: /occurs twice.*Use the second/ })).toBeVisible()
    await start.fill(plannedStart)
    await dialog.getByRole('combobox', { name: 'Replaces' }).selectOption(manager.id)
    await expect(dialog).toContainText(/First change: .Ben Dahl. instead of .Ana Keller/)
    await press(dialog, 'Save')
    await expect(ana.getByRole('button', { name: /Ben Dahl.*Override/ })).toBeVisible()
    await expectAccessible(ana)
    await openChannel(ana, pier, channel)
    await expect(ana.getByRole('button', { name: /^You are on duty/ })).toBeVisible()
    await chooseAccountItem(ana, 'Sign out')
    await expect(dialog).toContainText('alarms cannot ring this browser')
    await press(dialog, 'Cancel')
    await press(ana, 'Channel menu')
    await ana.getByRole('menuitem', { name: 'Alarm settings' }).click()
    await press(dialog, 'Edit follow-through')
    await dialog.getByLabel('Ring again if not cleared').check()
    await press(dialog, 'Save')
    await expect(dialog).toContainText(/holders of Electrician.*cleared within 30.min/)
    await ana.keyboard.press('Escape')
  })

  await test.step('only the holder is rung', async () => {
    await openChannel(ben, pier, channel)
    await chooseAlarm(ben, 'Alarm')
    await expect(ben.getByText(/Rings .Ana Keller. first/)).toBeVisible()
    await post('Pump 3 is hot', { alarmKey: 'pump-3', ack: { withinMs: 600_000, from: 'any' } })
    await expect(banner(ana)).toBeVisible()
    await expect(message(ben, 'Pump 3')).toContainText(/Rings first: .Ana Keller.*Acknowledge/)
    await expect(banner(ben)).toHaveCount(0)
    expect(await playedTones(ben)).toBe(0)
  })

  await core.stop()
  await expect(ben.getByText('Link to the core is down').first()).toBeVisible()
  const status = ana.getByRole('region', { name: 'Duty roles and maintenance' })
  const handover = ben.getByRole('region', { name: 'Your alarms' })

  await test.step('handover', async () => {
    await expect(ben.getByRole('button', { name: /^Next shift: .* Electrician$/ })).toBeVisible()
    await press(ben, 'Duty')
    await press(ben, 'Take duty')
    await expect(ben.getByRole('dialog')).toContainText(/You will be on duty until .*You replace .Ana Keller/)
    await press(ben.getByRole('dialog'), 'Take duty')
    await expect(ben.getByRole('button', { name: /^You are on duty until/ })).toBeVisible()
    await expect(ben.getByRole('region', { name: 'My shifts' })).toContainText('Electrician')
    await expect(banner(ben)).toBeVisible()
    await expect(banner(ana)).toHaveCount(0)
    await expect(status).toContainText(/Electrician: .Ben Dahl/)
  })

  await test.step('maintenance', async () => {
    await chooseAction(message(ana, 'Pump 3'), 'Start maintenance')
    await expect(dialog.locator('datalist option')).toHaveCount(1)
    await dialog.getByLabel('Alarm key').fill('pump-33')
    await expect(dialog).toContainText('No recent fault has this key')
    await dialog.getByLabel('Alarm key').clear()
    await dialog.getByLabel('Reason').fill('New bearing')
    await press(dialog, 'Start maintenance')
    await expect(handover).toContainText(/Maintenance.*Maintenance by .Ana Keller. until/)
    await post('Cover is open')
    await expect(ana.locator('[data-queued]', { hasText: 'Cover is open' })).toContainText('Maintenance by')
    await expect(ben.getByRole('alert').filter({ hasText: /Pump 3|Cover/ })).toHaveCount(0)
    await status.getByRole('button', { name: /^Maintenance/ }).click()
    await status.getByRole('button', { name: 'End maintenance' }).press('Enter')
    await expect(banner(ben)).toContainText(/^Pump 3/)
    await press(banner(ben), 'Acknowledge')
    const summary = handover.getByRole('listitem').filter({ hasText: 'Events during maintenance' })
    await expect(summary).toContainText('Cover is open')
    await summary.getByRole('button', { name: 'Acknowledge' }).press('Enter')
  })

  await test.step('clear and release', async () => {
    await expect(handover).toContainText(/Taken.*Still active.*Rings again at/)
    await press(handover, 'Mark as cleared')
    await expect(handover).toContainText('No active alarms')
    await press(ben, 'Release duty')
    await expect(status).toContainText(/Electrician: .Ana Keller/)
    await core.start()
    await expect(ana.getByText(/Ben Dahl, .*Took the duty role/)).toBeVisible()
  })
})
