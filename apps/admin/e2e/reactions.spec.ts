import { expect, expectAccessible, test } from './fixtures.ts'
import { addChannel, addTalker, message, openChannel, write } from './talk.ts'

test('people add and remove reactions, which are live and survive a reload', async ({ contexts, node }) => {
  const ana = await addTalker(contexts, node, 'Ana Keller')
  const ben = await addTalker(contexts, node, 'Ben Osei')
  const channel = await addChannel(node, { members: [ana.id, ben.id] })
  await openChannel(ana.page, node, channel)
  await openChannel(ben.page, node, channel)
  await write(ana.page, channel.name, 'The gate is open.')
  const reaction = ({ page }, name) =>
    page.getByRole('list', { name: 'Reactions' }).getByRole('button', { name })

  await message(ben.page, 'The gate is open.').hover()
  await ben.page.getByRole('button', { name: 'Add a reaction' }).click()
  await ben.page
    .getByRole('dialog', { name: 'Choose a reaction' })
    .getByRole('button', { name: '👍' })
    .click()
  await expect(reaction(ben, '👍 1')).toHaveAttribute('aria-pressed', 'true')
  await expect(reaction(ana, '👍 1')).toHaveAttribute('aria-pressed', 'false')
  await expectAccessible(ana.page)
  await reaction(ana, '👍 1').click()
  await reaction(ben, '👍 2').hover()
  await expect(ben.page.getByRole('tooltip')).toHaveText('Ben Osei and Ana Keller')

  await ben.page.reload()
  await reaction(ben, '👍 2').click()
  await expect(reaction(ana, '👍 1')).toHaveAttribute('aria-pressed', 'true')
  await expect(ana.page.locator('article')).toHaveCount(1)
  await expect(ana.page.getByText('reacted with')).toHaveCount(0)
})
