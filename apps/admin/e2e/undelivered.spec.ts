import { request } from '@playwright/test'
import { asOwner, mutate, signIn } from './calls.ts'
import { expect, expectAccessible, resize, test } from './fixtures.ts'
import { runHoldfast, startNode } from './node.ts'
import { addChannel, openChannel } from './talk.ts'

test("staff read a program's whole undelivered alarm on a phone, and resend it", async ({
  page,
  context,
}) => {
  await using core = await startNode()
  const channel = await addChannel(core, { members: [] })
  const [{ token }, { code }] = await asOwner(core, (call) =>
    Promise.all([
      call<{ token: string }>('tokens.create', { name: 'plc', channels: [channel.id], can: ['post'] }),
      call<{ code: string }>('edges.invite', { name: 'pier' }),
    ]),
  )
  const dataDir = test.info().outputPath('pier')
  await runHoldfast(['edge', 'join', code, '--data', dataDir, '--node', 'pier'])
  await using pier = await startNode({ dataDir, isSetUp: false })
  await signIn(context, pier)
  await openChannel(page, pier, channel)
  await core.stop()
  await expect(page.getByText('Link to the core is down').first()).toBeVisible()
  await using plc = await request.newContext({
    ignoreHTTPSErrors: true,
    extraHTTPHeaders: { authorization: `Bearer ${token}` },
  })
  const text = `${'Pressure above 5 bar at the cooling water pump. '.repeat(6)}Do not open valve 7.`
  await mutate(plc, pier, 'messages.post', {
    channel: channel.id,
    text,
    ack: { withinMs: 600_000, from: 'any' },
  })
  await page.goto('about:blank')
  await pier.stop()
  await core.start()
  await asOwner(core, (call) => call('tokens.revoke', { program: 'plc' }))
  await pier.start()

  await signIn(context, core)
  const listed = () => context.request.get(`${core.url}/trpc/messages.undeliveredOfPrograms?input={}`)
  await expect.poll(async () => (await listed()).text()).toContain('valve 7')
  await openChannel(page, core, channel)
  await page.getByRole('button', { name: 'Review' }).click()
  await resize(page, { width: 390, height: 844 })
  const dialog = page.getByRole('dialog', { name: 'Undelivered messages' })
  await expect(dialog.getByText('Alarm', { exact: true })).toBeVisible()
  await expect(dialog).toContainText("The program's token expired or was revoked")
  expect(await dialog.getByText(text).evaluate((box) => box.scrollHeight - box.clientHeight)).toBe(0)
  await expectAccessible(page)
  await dialog.getByRole('button', { name: 'Post again' }).click()
  await expect(page.getByRole('alert').filter({ hasText: /to acknowledge/ })).toContainText('Pressure above')
})
