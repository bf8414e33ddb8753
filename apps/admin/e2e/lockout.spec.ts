/** An approved browser at the facility's other addresses, where only approved devices are allowed. */
import type { Page } from '@playwright/test'
import { addPerson, asOwner, signIn } from './calls.ts'
import { expect, expectAccessible, test } from './fixtures.ts'
import { formCluster } from './form-cluster.ts'
import { clusterAddress, startNode, type TestNode } from './node.ts'
import { addChannel, write } from './talk.ts'

/** A hang guard. */
const slow = { timeout: 120_000 }
const at = ({ port }: TestNode, host: string) => ({ url: `https://${host}:${port}` })
const voucherStored = (page: Page, { url }: { url: string }) =>
  page.waitForResponse(`${url}/devices/voucher`, slow)

test('a browser stays approved at other nodes after its own has died @full', async ({ contexts }) => {
  test.setTimeout(600_000)
  await using first = await startNode({ inCluster: true })
  await using second = await startNode({ inCluster: true, isSetUp: false })
  await using third = await startNode({ inCluster: true, isSetUp: false })
  await formCluster(first, [second, third])
  const ana = await addPerson(first, { displayName: 'Ana Keller' })
  const quay = await addChannel(first, { members: [ana.id] })
  await asOwner(first, (call) =>
    call('settings.update', { version: 1, deviceRequired: true, deviceApproval: 'auto' }),
  )
  const context = await contexts.openCold({ serviceWorkers: 'allow' })
  const page = await context.newPage()
  const received: string[] = []
  page.on('websocket', (socket) =>
    socket.on('framereceived', ({ payload }) => received.push(String(payload))),
  )
  const open = async (node: { url: string }) => {
    await expect(() => signIn(context, node, ana)).toPass(slow)
    await page.goto(`${node.url}/messages?id=${quay.id}`)
  }
  const says = async (text: string) => {
    await write(page, quay.name, text)
    await expect.poll(() => received.some((frame) => frame.includes(text)), slow).toBe(true)
  }

  await open(first)
  const stored = Promise.all([voucherStored(page, first), voucherStored(page, at(second, clusterAddress))])
  await page.getByRole('button', { name: 'Enrol this device' }).click()
  await page.getByRole('button', { name: 'Enrol this browser' }).click()
  await stored
  const isCached = async () => (await caches.match('/share-approval', { ignoreVary: true })) !== undefined
  await expect.poll(() => page.evaluate(isCached), slow).toBe(true)
  await first.stop()

  await test.step('at another host', async () => {
    await open(at(second, clusterAddress))
    await says('Here at another host')
  })

  await test.step('without the cookie, through the cached page of the dead node', async () => {
    await context.clearCookies({ name: '__Secure-holdfast-device', domain: clusterAddress })
    await open(at(third, clusterAddress))
    await page.getByRole('button', { name: 'Enrol this device' }).click()
    await expectAccessible(page)
    const approved = voucherStored(page, at(third, clusterAddress))
    await page.getByRole('link', { name: new URL(first.url).host }).click()
    await approved
    await open(at(third, clusterAddress))
    await says('Here by the link')
  })

  await test.step('at another port of the same host', async () => {
    await open(second)
    await says('Here at another port')
  })

  await test.step('another site gets no voucher', async () => {
    await page.goto(`${second.url}/share-approval#to=https://other.example`)
    await expect(page.getByText('The approval could not be shared')).toBeVisible()
  })
})
