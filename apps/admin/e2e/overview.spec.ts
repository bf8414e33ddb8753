import { addPerson, asOwner, signIn } from './calls.ts'
import { expect, expectAccessible, test } from './fixtures.ts'
import { startNode } from './node.ts'
import { queryOverHttp } from './queries.ts'

test('the status board shows a missing backup, a stopped node and an overdue alarm', {
  tag: '@cold',
}, async ({ page, context }) => {
  await using node = await startNode()
  await signIn(context, node)
  await page.goto(node.url)
  await expect(page.getByText('Live', { exact: true })).toBeVisible()
  await expect(page.getByRole('heading', { name: '1 problem needs attention' })).toBeVisible()
  await expect(page.getByRole('list', { name: 'Problems' })).toContainText('The facility has no backup.')
  const tile = (name: string) => page.getByRole('region', { name, exact: true })
  await expect(tile('Nodes')).toContainText('1 of 1 online')
  await expect(tile('Last backup')).toContainText('No node has a backup')
  await expect(tile('Disk')).toContainText(/\d+ % of/)
  await expect(tile('Certificate')).toContainText('Valid')
  await expect(tile('User devices')).toContainText('0 offline')
  await expect(page.getByText(node.caFingerprint.slice(0, 23))).toBeVisible()

  await test.step('a stopped node is shown as unreachable until it is back', async () => {
    await node.stop()
    await expect(page.getByText(/The node has not responded for/)).toBeVisible()
    await expect(page.getByText(/^Stale for/)).toBeVisible()
    await expect(page.getByRole('heading', { name: 'No response from the node' })).toBeVisible()
    // Regression: the banner scrolled away with the page.
    await page.getByRole('heading', { level: 2 }).last().scrollIntoViewIfNeeded()
    await expect(page.getByText(/The node has not responded for/)).toBeInViewport({ ratio: 1 })
    await expectAccessible(page)

    await node.start()
    await expect(page.getByText(/The node has not responded for/)).toBeHidden()
    await expect(page.getByText('Live', { exact: true })).toBeVisible()
    await expect(page.getByRole('heading', { name: 'No response from the node' })).toBeHidden()
  })

  const { id: member } = await addPerson(node)
  await asOwner(node, async (call) => {
    await call('channels.create', { name: 'pumps', kind: 'group', members: [member] })
    await call('messages.post', { channel: 'pumps', text: 'Hot', ack: { withinMs: 1000, from: 'any' } })
  })
  await expect(page.getByRole('heading', { name: '1 alarm is overdue' })).toBeVisible()
  await expect(page.getByRole('link', { name: 'Open the alarm' })).toHaveAttribute('href', /panel=alarm/)
  await expectAccessible(page)

  const trust = page.getByRole('link', { name: 'Trust the facility’s CA on this computer' })
  await expect(trust).toHaveAttribute('href', '/trust')
  await page.getByRole('button', { name: /^Mark as done: Trust/ }).click()
  await page.reload()
  await expect(page.getByRole('link', { name: 'Open backups' })).toBeVisible()
  await expect(trust).toBeHidden()

  await tile('Last backup').getByRole('link').click()
  await expect(page.getByRole('heading', { name: 'Backups', level: 1 })).toBeVisible()
})

test('a node that is away names the others, which have the same page @full', { tag: '@cold' }, async ({
  page,
  context,
}) => {
  await using node = await startNode()
  await signIn(context, node)
  await queryOverHttp(page, 'auth.me')
  await page.route('**/trpc/auth.me', async (route) => {
    const answer = await route.fetch().catch(() => null)
    if (answer === null) return await route.abort()
    const body = (await answer.json()) as {
      result: { data: { others: { name: string; url: string; isHeard: boolean }[] } }
    }
    body.result.data.others = [
      { name: 'kaldvik-2', url: 'https://127.0.0.2:7443', isHeard: true },
      { name: 'kaldvik-3', url: 'https://127.0.0.3:7443', isHeard: false },
    ]
    await route.fulfill({ response: answer, json: body })
  })
  await page.goto(`${node.url}/presence`)
  await expect(page.getByRole('heading', { name: 'Presence', level: 1 })).toBeVisible()
  const link = page.getByRole('link', { name: 'kaldvik-2' })
  await expect(link).toBeHidden()
  await node.stop()
  await expect(link).toBeVisible()
  await expect(link).toHaveAttribute('href', /^https:\/\/127\.0\.0\.2:7443\/presence#from=\w+$/)
  // The failed node may have been the one that was cut off.
  await expect(page.getByRole('link', { name: 'kaldvik-3' })).toBeVisible()
  await expectAccessible(page)
})
