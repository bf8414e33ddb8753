import type { Page } from '@playwright/test'
import { addPerson } from './calls.ts'
import { expect, expectAccessible, resize, test } from './fixtures.ts'
import { addChannel, addTalker, chooseAlarm, message, openChannel, sendAll, write } from './talk.ts'

const composer = (page: Page, title: string) => page.getByRole('textbox', { name: `Message ${title}` })

test('the quick switcher starts a conversation, joins a channel and returns', async ({ contexts, node }) => {
  const { page, id } = await addTalker(contexts, node, 'Ana Keller')
  await addPerson(node, { displayName: 'Zoë Søndergaard' })
  const own = await addChannel(node, { members: [id] })
  const open = await addChannel(node, { kind: 'open', members: [] })
  // A pointer that rests on the window would have the page load its further code at once.
  await page.addInitScript(() =>
    addEventListener('pointermove', (event) => event.stopImmediatePropagation(), true),
  )
  await openChannel(page, node, own)
  const active = page.getByRole('option', { selected: true })

  await test.step('the switcher and the alarm choices work while no more code arrives', async () => {
    const { promise: released, resolve: release } = Promise.withResolvers<void>()
    await page.route('**/_next/static/chunks/**', (route) => released.then(() => route.continue()))
    await page.keyboard.press('Control+k')
    await page.keyboard.type(own.name)
    await page.keyboard.press('Enter')
    await expect(page.getByRole('dialog')).toHaveCount(0)
    await chooseAlarm(page, 'Important')
    await expect(page.getByRole('button', { name: 'Alarm: Important' })).toBeVisible()
    await page.keyboard.press('Control+k')
    await page.keyboard.press('ArrowUp')
    await expect(page.getByRole('dialog').locator('[aria-current=true]')).toHaveText('Search messages')
    release()
    await expect(active).toHaveText('Search messages')
    await page.keyboard.press('Escape')
  })

  const go = async (text: string, row: string) => {
    await page.keyboard.press('Control+k')
    await page.keyboard.type(text)
    await expect(active).toContainText(row)
    await page.keyboard.press('Enter')
  }
  await go('zoe sonder', 'New conversation')
  await expect(composer(page, 'Zoë Søndergaard')).toBeFocused()
  await go(`#${open.name}`, 'Join channel')
  await expect(composer(page, open.name)).toBeFocused()
  await go('', 'Zoë Søndergaard')
  await expect(composer(page, 'Zoë Søndergaard')).toBeFocused()

  await page.keyboard.press('Meta+k')
  await page.keyboard.press('ArrowUp')
  await expect(active).toHaveText('Search messages')
  await expectAccessible(page) // SHOT switcher
  await page.keyboard.press('Escape')
  await expect(composer(page, 'Zoë Søndergaard')).toBeFocused()
})

test('search completes filters, pages and opens a result beside the list', async ({ contexts, node }) => {
  const { page, id } = await addTalker(contexts, node, 'Ana Keller')
  const ben = await addPerson(node, { displayName: 'Bénédicte Pumpernickel-Oyelaran' })
  const channel = await addChannel(node, { members: [id, ben.id] })
  const texts = Array.from({ length: 23 }, (_, n) => `Pump ${n} was checked.`)
  await sendAll(node, { person: ben, channel: channel.id, texts: [...texts, 'المضخة pump تعمل من جديد'] })
  await openChannel(page, node, channel)
  await write(page, channel.name, 'Which pump is next?')
  await page.getByRole('button', { name: 'Search', exact: true }).click()
  await page.getByRole('option', { name: 'Search messages' }).click()
  const field = page.getByRole('combobox', { name: 'Search messages, files and people' })
  await expect(field).toBeFocused() // SHOT hints
  await field.fill('pump')
  const hits = page.getByRole('region', { name: 'Messages found' }).getByRole('listitem')
  await expect(hits.first()).toContainText('Which pump is next?')
  await expect(page.getByRole('list', { name: 'People and channels' })).toContainText('Pumpernickel')
  await expectAccessible(page) // SHOT results

  await page.getByRole('button', { name: 'from:' }).click()
  await page.keyboard.type('benedicte')
  await expect(page.getByRole('option', { selected: true })).toContainText('Bénédicte') // SHOT complete
  await page.keyboard.press('Enter')
  await expect(field).toHaveValue(`pump from:@${ben.name} `)
  await expect(hits.first()).toContainText('المضخة')
  await expect(hits).toHaveCount(20)
  await page.getByRole('button', { name: 'Show more' }).click()
  await expect(hits).toHaveCount(24)
  await hits.last().getByRole('button').click()
  await expect(message(page, 'Pump 0 was')).toBeFocused()
  await expect(hits.last().getByRole('button')).toHaveAttribute('aria-current', 'true') // SHOT context
  // The timeline renders a few rows per frame, so its last element may not be the last message yet.
  await message(page, 'Which pump is next?').scrollIntoViewIfNeeded()
  await expect(message(page, 'Pump 0 was')).not.toBeInViewport()
  await hits.last().getByRole('button').click()
  await expect(message(page, 'Pump 0 was')).toBeInViewport()

  await resize(page, { width: 390, height: 780 })
  await hits.first().getByRole('button').click()
  await expect(field).toHaveCount(0)
  await expect(message(page, 'المضخة')).toBeInViewport()
  await page.goBack()
  await expect(hits.first()).toContainText('المضخة')
  await page.reload()
  await expect(field).toHaveValue(`pump from:@${ben.name}`)
  expect(page.url()).not.toContain('pump')
  await field.fill('von:anna')
  await expect(page.getByText('“von:” is not a filter')).toBeVisible()
  for (const [query, error] of [
    ['on:gestern', '“gestern” is not a valid date.'],
    ['after:2026-02-30', '“2026-02-30” is not a valid date.'],
    ['in:#nowhere', 'You are not in a channel called nowhere.'],
  ] as const) {
    await field.fill(query)
    await field.press('Enter')
    await expect(page.getByRole('region', { name: 'Search' }).getByRole('alert')).toContainText(error)
  }
})

test('the emoji picker gets its data from the node, for the composer and reactions', async ({
  contexts,
  node,
}) => {
  const { page, id } = await addTalker(contexts, node, 'Ana Keller')
  const channel = await addChannel(node, { members: [id] })
  const origins = new Set<string>()
  page.on('request', (request) => origins.add(new URL(request.url()).origin))
  await openChannel(page, node, channel)
  await write(page, channel.name, 'The gate is open.')
  await composer(page, channel.name).fill('Bye ')
  await page.getByRole('button', { name: 'Insert an emoji' }).click()
  const search = page.getByRole('searchbox', { name: 'Search emoji' })
  await expect(search).toBeFocused()
  await page.getByRole('combobox', { name: 'Skin tone' }).selectOption('medium')
  await search.fill('waving hand')
  await expect(page.getByRole('gridcell', { selected: true })).toHaveText('👋🏽')
  await search.press('Enter')
  await expect(composer(page, channel.name)).toHaveValue('Bye 👋🏽')
  await expect(composer(page, channel.name)).toBeFocused()

  await message(page, 'The gate is open.').hover()
  await page.getByRole('button', { name: 'Add a reaction' }).click()
  await expect(page.getByRole('group', { name: 'Recently used' })).toContainText('👋🏽')
  await expect(page.getByRole('gridcell', { name: 'Grinning face', exact: true })).toBeVisible()
  await expectAccessible(page) // SHOT emoji
  for (let row = 0; row < 12; row++) await search.press('ArrowDown')
  await expect(
    page.getByRole('row').filter({ has: page.getByRole('gridcell', { selected: true }) }),
  ).toHaveAttribute('aria-rowindex', '12')
  await expect(page.getByRole('gridcell', { selected: true })).toBeInViewport({ ratio: 0.9 })
  // Emojibase lists the anchor with a variation selector, which the node rejects.
  await search.fill('anchor')
  await expect(page.getByRole('gridcell', { selected: true })).toHaveText('⚓')
  await search.press('Enter')
  await expect(page.getByRole('list', { name: 'Reactions' }).getByRole('button')).toHaveText('⚓ 1')
  expect([...origins]).toEqual([new URL(node.url).origin])
})
