import type { Page } from '@playwright/test'
import { addPerson, asOwner, mutate, signIn } from './calls.ts'
import { expect, expectAccessible, resize, test } from './fixtures.ts'
import { stored } from './message-store.ts'
import { addChannel, addTalker, chooseAction, message, openChannel, write } from './talk.ts'
import { countTones, playedTones } from './tones.ts'

const text =
  'Ammonia leak at the cold store on berth 3.\nClose all doors and vents, then go up to assembly point 12 at the north gate. Do NOT use assembly point 1.'
const ack = { withinMs: 600_000, from: 'all', rollCall: true }
const alert = (page: Page, hasText: string) => page.getByRole('alert').filter({ hasText })
const banner = (page: Page) => alert(page, 'to acknowledge')
const choose = (page: Page, name: string) => page.getByRole('alert').getByRole('button', { name }).click()

test('a roll call fills a phone, and a request for help rings its sender', async ({ contexts, node }) => {
  const sigrid = await addTalker(contexts, node, 'Sigrid Berg')
  const ingrid = await addTalker(contexts, node, 'Ingrid Holm')
  const channel = await addChannel(node, { members: [sigrid.id, ingrid.id] })
  const kari = await addTalker(contexts, node, 'Kari Lund')
  const duty = await addChannel(node, { members: [kari.id] })
  const steps = [{ afterMs: 600_000, channels: [duty.id] }]
  await asOwner(node, (call) => call('alarmPolicy.set', { channel: channel.id, steps }))
  const { page } = ingrid
  const phone = { width: 390, height: 844 }
  await resize(page, phone)
  await sigrid.page.addInitScript(countTones)
  for (const each of [page, sigrid.page]) await openChannel(each, node, channel)
  await page.keyboard.press('Control+k')
  await expect(page.getByRole('dialog')).toBeVisible()
  await mutate(sigrid.page.request, node, 'messages.post', { channel: channel.id, text, ack })
  await expect.poll(() => banner(page).boundingBox()).toEqual({ x: 0, y: 0, ...phone })
  expect(await banner(page).getByRole('paragraph').first().innerText()).toBe(text)
  await expectAccessible(page)

  await choose(page, 'Silence')
  await write(page, channel.name, 'The stairs are blocked.')
  await message(sigrid.page, 'Ammonia').getByRole('button', { name: 'Recipients' }).click()
  const group = (name: string) => sigrid.page.getByRole('list', { name })
  await expect(group('Missing')).toContainText('Ingrid Holm')
  await test.step('the leader marks a person as safe, and undoes it', async () => {
    await group('Missing')
      .getByRole('button', { name: /^Mark as safe: .Ingrid/ })
      .click()
    await expect(group('Safe')).toContainText(/Ingrid Holm.*Seen safe by .Sigrid Berg/)
    await expect(message(page, 'Ammonia')).toContainText(/Seen safe by .Sigrid Berg/)
    await expect(banner(page)).toHaveCount(0)
    await group('Safe').getByRole('button', { name: /^Undo/ }).click()
    await expect(group('Missing')).toContainText('Ingrid Holm')
  })

  await choose(page, 'I need help')
  await expect(alert(sigrid.page, '1 person needs help')).toBeVisible()
  await expect.poll(() => playedTones(sigrid.page)).toBeGreaterThanOrEqual(4)
  await expect(group('Need help')).toContainText('Ingrid Holm')
  await test.step('the row of a person who needs help has their messages', async () => {
    await expect(group('Need help')).toContainText('The stairs are blocked.')
    await choose(page, channel.name)
    await write(page, channel.name, 'I am in the pump room.')
    await expect(group('Need help')).toContainText(/stairs are blocked.*pump room/)
  })
  await expectAccessible(sigrid.page)
  await openChannel(kari.page, node, duty)
  await choose(kari.page, 'Acknowledge')
  await expect(alert(page, 'You asked for help')).toContainText(/Kari Lund.? has taken your request/)
  await choose(page, 'Change answer')
  await page.getByRole('button', { name: 'I am safe' }).click()
  await expect(group('Safe')).toContainText('Ingrid Holm')
  await expect(alert(sigrid.page, 'needs help')).toHaveCount(0)

  await test.step('a member who cannot post in the channel writes to a leader', async () => {
    const { id } = await addChannel(node, { kind: 'announcement', members: [sigrid.id, ingrid.id] })
    await asOwner(node, (call) => call('channels.setMemberRole', { id, person: sigrid.id, role: 'poster' }))
    await mutate(sigrid.page.request, node, 'messages.post', { channel: id, text: 'Fire in hall B', ack })
    await choose(page, 'I need help')
    await choose(sigrid.page, 'Show names')
    await choose(page, 'Sigrid Berg')
    await write(page, 'Sigrid Berg', 'I am on the roof.')
    await expect(group('Need help')).toContainText('I am on the roof.')
    await expect(group('Need help')).not.toContainText('pump room')
  })
})

test('an offline answer survives its tab, and covers only the displayed text', { tag: '@cold' }, async ({
  contexts,
  context,
  node,
}) => {
  const sigrid = await addTalker(contexts, node, 'Sigrid Berg')
  const ingrid = await addPerson(node)
  const channel = await addChannel(node, { members: [sigrid.id, ingrid.id] })
  await signIn(context, node, ingrid)
  await mutate(sigrid.page.request, node, 'messages.post', {
    channel: channel.id,
    text: 'Go to the SOUTH exit',
    ack,
  })
  const openTab = async ({ isOffline }: { isOffline: boolean }) => {
    const tab = await context.newPage()
    if (isOffline) {
      await tab.routeWebSocket(/./, (socket) => socket.close())
      await tab.route('**/trpc/**', (route) => route.abort())
    }
    await tab.goto(`${node.url}/messages?id=${channel.id}`)
    return tab
  }
  const answerOffline = async (online: Page, shown: string) => {
    await expect(banner(online)).toContainText(shown)
    await expect.poll(() => stored(online)).toMatch(new RegExp(`${shown}.*"conversations"`))
    // The alarm is saved separately from the message, which has the same text and, once edited, a numeric revision.
    await expect.poll(() => stored(online)).toMatch(new RegExp(`${shown} exit"[^{}]*"revision":"`))
    await online.close()
    const tab = await openTab({ isOffline: true })
    await expect(banner(tab)).toContainText(shown)
    await choose(tab, 'I am safe')
    await tab.reload()
    await expect(alert(tab, '1 answer not sent yet')).toBeVisible()
    await tab.close()
  }
  await answerOffline(await openTab({ isOffline: false }), 'SOUTH')

  await openChannel(sigrid.page, node, channel)
  await chooseAction(message(sigrid.page, 'SOUTH'), 'Edit')
  await sigrid.page.locator('textarea').fill('Go to the WEST exit')
  await sigrid.page.keyboard.press('Enter')
  await expect(message(sigrid.page, 'WEST')).toContainText('Alarm updated')
  const page = await openTab({ isOffline: false })
  await expect(alert(page, 'not recorded')).toContainText('The alarm has changed')
  await expect(banner(page)).toContainText(/^Go to the WEST exit.*Alarm updated/)
  await expect(message(sigrid.page, 'WEST')).toContainText('0 of 2 answered')

  await answerOffline(page, 'WEST')
  await openTab({ isOffline: false })
  await expect(message(sigrid.page, 'WEST')).toContainText('1 of 2 answered')
})
