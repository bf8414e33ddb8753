/** examples/wall-display.html, served by another server than the node. */
import { readFile } from 'node:fs/promises'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { asOwner, mutate, signIn } from './calls.ts'
import { expect, test } from './fixtures.ts'

const file = join(import.meta.dirname, '../../../examples/wall-display.html')

test('a display from another server shows a channel live once the facility lets its pages in', async ({
  page,
  context,
  node,
}) => {
  const html = await readFile(file)
  const server = createServer((_, response) => response.setHeader('Content-Type', 'text/html').end(html))
  await new Promise<void>((done) => server.listen(0, 'localhost', done))
  const origin = `http://localhost:${(server.address() as AddressInfo).port}`
  try {
    const { token, post } = await asOwner(node, async (call) => {
      const { id } = await call<{ id: string }>('channels.create', { name: 'wall-alarms', kind: 'group' })
      const made = await call<{ token: string }>('tokens.create', {
        name: 'wall',
        channels: [id],
        can: ['read'],
      })
      await call('messages.post', { channel: id, text: 'Pump 3 is hot', priority: 'urgent' })
      return {
        ...made,
        post: (text: string) => asOwner(node, (again) => again('messages.post', { channel: id, text })),
      }
    })
    const url = `${origin}/#node=${node.url}&token=${token}`
    await page.goto(url)
    await expect(page.getByText(`does not allow the origin ${origin}`)).toBeVisible()
    await signIn(context, node)
    const settings = await (await context.request.get(`${node.url}/trpc/settings.get`)).json()
    const { version } = settings.result.data
    await mutate(context.request, node, 'settings.update', { version, allowedOrigins: origin })
    await page.reload()
    await expect(page.getByText('Wanda Warden: Pump 3 is hot')).toBeVisible()
    await post('Gate 4 is open')
    await expect(page.getByRole('listitem').first()).toContainText('Gate 4 is open')
  } finally {
    server.close()
  }
})
