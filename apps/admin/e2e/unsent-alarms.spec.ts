/** An alarm that is raised without a connection. The test has its own node, so its alarms reach no other test. */
import { addPerson, asOwner, signIn } from './calls.ts'
import { expect, expectAccessible, resize, test } from './fixtures.ts'
import { stored } from './message-store.ts'
import { startNode } from './node.ts'
import { addChannel, message, openChannel } from './talk.ts'

test('an alarm can be raised offline, and a bar shows it until it is sent or its refusal is dismissed', async ({
  contexts,
}) => {
  await using node = await startNode()
  const context = await contexts.openCold({ serviceWorkers: 'allow' })
  const ana = await addPerson(node, { displayName: 'Ana Keller' })
  const quay = await addChannel(node, { members: [ana.id] })
  const office = await addChannel(node, { members: [ana.id] })
  const setTemplate = (name: string) => {
    const template = { name, text: `${name} at berth 4`, ack: { withinMs: 600_000, from: 'any' } }
    return asOwner(node, (call) => call('alarmPolicy.set', { channel: quay.id, templates: [template] }))
  }
  await setTemplate('Fire')
  await signIn(context, node, ana)
  const page = await context.newPage()
  let isOffline = false
  let disconnect = async () => {}
  let inject = (_frame: object) => {}
  await page.routeWebSocket('**/client/v1', (socket) => {
    if (isOffline) return socket.close()
    const server = socket.connectToServer()
    inject = (frame) => socket.send(JSON.stringify(frame))
    disconnect = async () => void (await Promise.all([server.close(), socket.close()]))
  })
  const setOffline = async (offline: boolean) => {
    isOffline = offline
    await context.setOffline(offline)
    if (offline) await disconnect()
  }
  const bar = (text: string) => page.getByRole('alert').filter({ hasText: text })
  const select = ({ name }: { name: string }) =>
    page.getByRole('navigation').getByText(name, { exact: true }).click()
  const raise = async (name: string) => {
    await page.getByRole('button', { name: 'Raise alarm' }).click()
    await page.getByRole('button', { name: `${name} #${quay.name}` }).click()
    await page.getByRole('dialog').getByRole('button', { name: 'Raise alarm' }).click()
    await expect(page.getByRole('textbox', { name: `Message ${quay.name}` })).toBeVisible()
  }
  await openChannel(page, node, office)
  await expect.poll(() => stored(page)).toContain('Fire at berth 4')
  await expect
    .poll(() =>
      page.evaluate(
        async () =>
          (await caches.match('/messages', { ignoreVary: true })) !== undefined &&
          navigator.serviceWorker.controller !== null,
      ),
    )
    .toBe(true)

  await test.step('the templates survive a reload, and raising an alarm does not reload', async () => {
    await setOffline(true)
    await page.reload()
    let loads = 0
    page.on('load', () => loads++)
    await raise('Fire')
    await select(office)
    await expect(bar('1 alarm not sent yet')).toBeVisible()
    await expectAccessible(page)
    expect(loads).toBe(0)
  })

  await test.step('a reconnect sends the alarm and loads new templates', async () => {
    await setTemplate('Flood')
    await setOffline(false)
    await expect(bar('not sent')).toHaveCount(0)
    await select(quay)
    await expect(message(page, 'Fire at berth 4')).toHaveCount(1)
    await expect.poll(() => stored(page)).toContain('Flood at berth 4')
  })

  await test.step('a stack of banners hides no alarm', async () => {
    for (const hall of [1, 2]) {
      const text = `Chlorine above 5 mg in hall ${hall}. Close the doors and leave by the north gate.`
      await asOwner(node, (call) =>
        call('messages.post', { channel: office.id, text, ack: { withinMs: 600_000, from: 'any' } }),
      )
    }
    await expect(bar('2 alarms to acknowledge')).toBeVisible()
    const fields = {
      channel: office.id,
      from: 'p',
      sender: 'Boiler',
      at: Date.now(),
      rings: true,
      priority: 'urgent',
    }
    const alarms = [1, 2, 3, 4, 5, 6].map((i) => ({ ...fields, id: `a${i}`, text: `Burner ${i} fault` }))
    inject({ t: 'unstored', alarms, omitted: 0 })
    await expect(bar('6 alarms not yet stored')).toBeVisible()
    await setOffline(true)
    await raise('Flood')
    const acknowledge = bar('to acknowledge').getByRole('button', { name: 'Acknowledge', exact: true })
    await acknowledge.press('Enter')
    await expect(bar('not sent yet')).toHaveCount(2)
    for (const width of [1280, 390]) {
      await resize(page, { width, height: 720 })
      for (const each of [
        acknowledge,
        page.getByText('Burner 1 fault'),
        ...(await bar('not sent yet').all()),
      ])
        await expect(each).toBeInViewport({ ratio: 0.99 })
    }
    // Low enough that the stack overflows with any installed font.
    await resize(page, { width: 320, height: 150 })
    const more = page.locator('[popover] > p').getByRole('button', { name: 'Show more' })
    await expect(more).toBeVisible()
    await more.click()
    await expect(bar('to acknowledge')).toBeInViewport({ ratio: 0.9 })
    await resize(page, { width: 1280, height: 720 })
    await expect(more).toBeHidden()
    await acknowledge.press('Enter')
    await setOffline(false)
    await expect(bar('not sent')).toHaveCount(0)
  })

  await test.step('a refusal outlasts the channel', async () => {
    await setOffline(true)
    await raise('Flood')
    await asOwner(node, (call) => call('channels.removeMembers', { id: quay.id, members: [ana.id] }))
    await setOffline(false)
    await expect(bar('Alarm not sent').filter({ hasText: 'Flood at berth 4' })).toContainText('not a member')
    await expectAccessible(page)
    await page.goto(`${node.url}/account`)
    await bar('Flood at berth 4').getByRole('button', { name: 'Dismiss' }).press('Enter')
    await expect(bar('not sent')).toHaveCount(0)
  })
})
