/** What people see when a node was set back, and when two copies of it run. */
import { cpSync, rmSync } from 'node:fs'
import { setTimeout as sleep } from 'node:timers/promises'
import { signIn } from './calls.ts'
import { expect, expectAccessible, test } from './fixtures.ts'
import { startNode } from './node.ts'
import { addChannel, addTalker, message, openChannel, write } from './talk.ts'

test('a node that was set back says which messages are gone; a copy of it leaves the decision to a person', async ({
  contexts,
  context,
  page,
}) => {
  await using node = await startNode()
  const ana = await addTalker(contexts, node, 'Ana Keller')
  const channel = await addChannel(node, { members: [ana.id] })
  await openChannel(ana.page, node, channel)
  await write(ana.page, channel.name, 'The gate is open.')
  const before = `${node.dataDir}-before`
  await node.stop()
  cpSync(node.dataDir, before, { recursive: true })
  await node.start()
  await write(ana.page, channel.name, 'The gate is shut.')

  await node.stop()
  rmSync(node.dataDir, { recursive: true })
  cpSync(before, node.dataDir, { recursive: true })
  await node.start()
  const startedAtMs = performance.now()
  await expect(ana.page.getByText('Some messages were lost')).toBeVisible({ timeout: 60_000 })
  await expect(message(ana.page, 'The gate is open.')).toBeVisible()
  await expect(message(ana.page, 'The gate is shut.')).toHaveCount(0)
  await expectAccessible(ana.page)

  // The later one gives way, but between two that started within a second the lot decides.
  await sleep(Math.max(0, startedAtMs + 3000 - performance.now()))
  await using copy = await startNode({ dataDir: before })
  await signIn(context, copy)
  await page.goto(copy.url)
  // Both are on one machine, where their beacons do not meet: this says where to look, as one would.
  const asks = JSON.stringify({ ask: 'x'.repeat(20), nodeId: '', port: copy.port })
  await context.request.get(`${node.url}/trpc/copies.facts?input=${encodeURIComponent(asks)}`)
  await expect(page.getByRole('button', { name: 'Keep this copy' })).toBeVisible({ timeout: 60_000 })
  await expectAccessible(page)
  await page.getByRole('button', { name: 'Give this copy a new identity' }).click()
  await expect(page.getByRole('dialog')).toContainText('a separate node with its own ID and keys')
  await page.getByRole('dialog').getByRole('button', { name: 'Create new identity' }).click()
  await expect(page).toHaveURL(/\/login/, { timeout: 60_000 })
})
