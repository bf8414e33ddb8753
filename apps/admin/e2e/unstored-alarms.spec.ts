/** The frames are injected here. `isolation.integration.test.ts` shows that a cluster without a quorum sends them. */
import { addPerson, signIn } from './calls.ts'
import { expect, expectAccessible, resize, test } from './fixtures.ts'
import { addChannel, openChannel } from './talk.ts'
import { countTones, playedTones } from './tones.ts'

test('an unstored alarm rings whole until it is silenced, and disappears when it is stored', async ({
  page,
  context,
  node,
}) => {
  const ana = await addPerson(node, { displayName: 'Ana Keller' })
  const quay = await addChannel(node, { members: [ana.id] })
  await signIn(context, node, ana)
  await page.addInitScript(countTones)
  let isSilent = false
  let send = (_frame: string) => {}
  await page.routeWebSocket('**/client/v1', (socket) => {
    socket.connectToServer().onMessage((frame) => isSilent || socket.send(frame))
    send = (frame) => socket.send(frame)
  })
  const spool = (...texts: string[]) => {
    const fields = {
      channel: quay.id,
      from: 'p',
      sender: 'Boiler',
      at: Date.now(),
      rings: true,
      priority: 'urgent',
    }
    send(
      JSON.stringify({
        t: 'unstored',
        alarms: texts.map((text) => ({ ...fields, id: text, text })),
        omitted: 0,
      }),
    )
  }
  await openChannel(page, node, quay)
  await page.getByRole('textbox', { name: `Message ${quay.name}` }).click()
  const text = `${'Burner fault. '.repeat(30)}Do NOT restart.`
  spool(text)
  const banner = page.getByRole('alert').filter({ hasText: 'not yet stored' })
  await expect(banner).toContainText(text)
  await expect.poll(() => playedTones(page)).toBeGreaterThan(0)
  await expectAccessible(page)
  await expect(banner.getByRole('button', { name: 'Acknowledge' })).toHaveCount(0)
  const silence = banner.getByRole('button', { name: 'Silence', exact: true })
  await silence.click()
  await expect(silence).toBeHidden()
  spool(text, 'Gas leak')
  await expect(silence).toBeVisible()
  await resize(page, { width: 390, height: 720 })
  await expect(banner).toContainText(/^Gas leak2 alarms not yet stored/)
  await expect(silence).toBeInViewport()
  await resize(page, { width: 1280, height: 720 })
  await page.getByRole('button', { name: 'Alarms 2' }).click()
  const rows = page.getByRole('list', { name: 'Active' }).getByRole('listitem')
  await expect(rows).toHaveText([/Not yet stored/, /Not yet stored/])
  await expect(rows.getByRole('button')).toHaveCount(0)
  await page.getByRole('button', { name: 'Wall view' }).click()
  await expect(page.getByRole('region', { name: 'Alarms' })).toContainText(/2 Ringing.*Gas leak/)
  spool()
  await expect(banner).toBeHidden()

  await test.step('a wall does not look quiet when its node is silent', async () => {
    await expect(page.getByText('No active alarms')).toBeVisible()
    isSilent = true
    await expect(page.getByRole('alert').filter({ hasText: 'No connection since' })).toBeVisible()
    await expect(page.getByText('No active alarms')).toBeHidden()
  })
})
