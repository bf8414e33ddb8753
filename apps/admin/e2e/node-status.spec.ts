import { readFileSync } from 'node:fs'
import { breakDiskSpaceJob } from '../../node/test/failing-job.ts'
import { addPerson, asOwner, signIn } from './calls.ts'
import { expect, expectAccessible, test } from './fixtures.ts'
import { nodeName, startNode } from './node.ts'

test('the Status tab shows the node, its disk and its charts, and follows changes', async ({
  page,
  context,
  node,
}) => {
  await asOwner(node, (call) => call('channels.create', { name: 'rate-check', kind: 'open' }))
  await signIn(context, node)
  await page.goto(`${node.url}/nodes?id=${nodeName}`)
  const fact = (term: string) =>
    page.locator('dt', { hasText: new RegExp(`^${term}$`) }).locator('xpath=following-sibling::dd')
  const count = async (term: string) => Number((await fact(term).textContent())?.replaceAll(',', ''))
  await expect(fact('Role')).toHaveText('Single node')
  await expect(page.getByText(node.caFingerprint.slice(0, 23))).toBeVisible()
  await expect(fact('Database')).toHaveText(/^[1-9][\d.]* [kKM]B$/)
  await expect(fact('Mounted')).toHaveText('read-write')
  for (const chart of ['Messages per second', 'Time to store', 'Connections', 'CPU use', 'Disk use'])
    await expect(page.getByRole('img', { name: new RegExp(`^${chart}`) })).toBeVisible()

  const [index, messages] = [await count('Log index'), await count('Messages')]
  await addPerson(node)
  // The page's cookie authenticates this socket, as on the Messages page.
  await page.evaluate(async () => {
    const socket = new WebSocket(`wss://${location.host}/client/v1`)
    await new Promise<void>((done, fail) => {
      socket.onerror = () => fail(new Error('The socket failed.'))
      socket.onmessage = (event) => {
        for (const frame of [JSON.parse(String(event.data))].flat()) {
          if (frame.t === 'hello') socket.send(JSON.stringify({ t: 'auth' }))
          if (frame.t === 'error') fail(new Error(frame.message))
          if (frame.t === 'ack') done()
          if (frame.t !== 'ready') continue
          const channel = frame.channels.find((each: { name: string | null }) => each.name === 'rate-check')
          socket.send(JSON.stringify({ t: 'send', channel: channel.id, id: 'rate-1', body: 'counted' }))
        }
      }
    })
    socket.close()
  })
  await expect(page.getByRole('img', { name: /median: now [\d.]+ ms/ })).toBeVisible()
  await expect.poll(() => count('Log index')).toBeGreaterThan(index)
  await expect.poll(() => count('Messages')).toBeGreaterThan(messages)
  await page.getByRole('button', { name: 'Year' }).click()
  await expect(page.getByRole('img', { name: /^Memory.*used by Holdfast: now \d+(\.\d)? MB/ })).toBeVisible()
  await expectAccessible(page)
})

test('the Logs tab follows the log across a restart, filters it and downloads it', async ({
  page,
  context,
}) => {
  await using node = await startNode()
  await signIn(context, node)
  await page.goto(`${node.url}/nodes?id=${nodeName}&tab=logs`)
  const lines = page.getByRole('list', { name: /^Log lines/ }).getByRole('listitem')
  await expect(lines.first()).toBeVisible()
  await node.stop()
  await node.start()
  await expect(lines.filter({ hasText: 'stopping reason=SIGTERM' })).toHaveCount(1)
  await expectAccessible(page)

  await page.getByRole('textbox', { name: 'Search the log' }).fill('reason=sigterm')
  await expect(lines).toHaveCount(1)
  const saved = async (button: string) => {
    const download = page.waitForEvent('download')
    await page.getByRole('button', { name: button }).click()
    return readFileSync(await (await download).path(), 'utf8')
  }
  expect(await saved('Download matching lines')).toMatch(/^\S+Z INFO {2}stopping reason=SIGTERM\n$/)
  expect(JSON.parse(await saved('Download support bundle'))).toMatchObject({ role: 'single' })
  await page.getByRole('combobox', { name: 'Level' }).selectOption('Errors')
  await expect(page.getByText('No log lines match.')).toBeVisible()

  await test.step('the Status tab shows a failing job, and the other jobs on request', async () => {
    await page.goto(`${node.url}/nodes?id=${nodeName}`)
    await expect(page.getByText('No job is failing')).toBeVisible()
    breakDiskSpaceJob(node.dataDir)
    await expect(page.getByText('1 job is failing')).toBeVisible({ timeout: 60_000 })
    const jobs = page.getByRole('list', { name: 'Background jobs' }).getByRole('listitem')
    await expect(jobs).toHaveText([/^Disk space check.*EISDIR/])
    await page.getByRole('button', { name: 'Show all jobs' }).click()
    await expect(jobs.first()).toContainText('disk-space')
    await expect(jobs.filter({ hasText: 'certificate-renewal' })).toContainText('Last success')
    await expectAccessible(page)
  })
})
