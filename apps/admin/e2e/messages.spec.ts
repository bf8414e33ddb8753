import { addPerson, asOwner, signIn } from './calls.ts'
import { expect, expectAccessible, resize, test } from './fixtures.ts'
import { startNode } from './node.ts'
import {
  addChannel,
  addTalker,
  chooseAccountItem,
  chooseAction,
  chooseAlarm,
  message,
  openChannel,
  sendAll,
  write,
} from './talk.ts'

test('two people talk live: typing, delivery, reading, replies, edits and deletions', {
  tag: '@quick',
}, async ({ contexts, node }) => {
  const ana = await addTalker(contexts, node, 'Ana Keller')
  const ben = await addTalker(contexts, node, 'Ben Osei')
  const channel = await addChannel(node, { members: [ana.id, ben.id], topic: 'The north gate' })
  await openChannel(ana.page, node, channel)
  await openChannel(ben.page, node, channel)
  await expect(ana.page.getByText('The north gate')).toBeVisible()

  await ana.page.getByRole('textbox', { name: `Message ${channel.name}` }).pressSequentially('The gate ')
  await expect(ben.page.getByText('Ana Keller is typing…')).toBeVisible()
  await write(ana.page, channel.name, 'The gate is stuck.')
  await expect(message(ben.page, 'The gate is stuck.')).toBeVisible()
  await expect(ben.page.getByText('Ana Keller is typing…')).toBeHidden()
  await expect(
    ben.page.locator('[aria-live="polite"]', { hasText: 'Ana Keller: The gate is stuck.' }),
  ).toBeAttached()

  // The owner made the channel and has read nothing of it.
  await ben.page.bringToFront()
  const receipt = ana.page.getByRole('button', { name: 'Read by 1 of 2' })
  await expect(receipt).toBeVisible()
  await receipt.click()
  await expect(ana.page.getByRole('dialog', { name: 'Delivery and read receipts' })).toContainText(
    'Not delivered yet (1)',
  )
  await ana.page.keyboard.press('Escape')

  await message(ben.page, 'The gate is stuck.').hover()
  await message(ben.page, 'The gate is stuck.').getByRole('button', { name: 'Reply', exact: true }).click()
  await write(ben.page, channel.name, 'I am on my way.')
  const answer = message(ana.page, 'I am on my way.')
  await expect(answer.getByText('The gate is stuck.')).toBeVisible()

  const box = ben.page.getByRole('textbox', { name: `Message ${channel.name}` })
  await box.press('ArrowUp')
  await box.fill('I am there in ten minutes.')
  await ben.page.getByRole('button', { name: 'Save', exact: true }).click()
  await expect(message(ana.page, 'I am there in ten minutes.')).toContainText('(edited)')

  await chooseAction(message(ben.page, 'in ten minutes'), 'Delete')
  await ben.page.getByRole('dialog').getByRole('button', { name: 'Delete' }).click()
  await expect(ana.page.getByText('This message was deleted.')).toBeVisible()
  await expect(message(ana.page, 'in ten minutes')).toHaveCount(0)

  await test.step('a draft keeps its quote, and every quote follows and marks an edit', async () => {
    const composer = ben.page.locator('[data-region=textarea]')
    const original = (page) => message(page, 'Set the valve').first()
    const correct = async (text) => {
      await chooseAction(original(ana.page), 'Edit')
      await ana.page.getByRole('textbox', { name: `Message ${channel.name}` }).fill(text)
      await ana.page.keyboard.press('Enter')
    }
    const reply = async (text) => {
      await original(ben.page).hover()
      await original(ben.page).getByRole('button', { name: 'Reply', exact: true }).click()
      await expect(box).toBeFocused()
      await box.fill(text)
    }
    await write(ana.page, channel.name, 'Set the valve to 40 %')
    await reply('Done')
    await ben.page.reload()
    await expect(composer).toContainText('Reply to Ana Keller Set the valve to 40 %')
    await correct('Set the valve to 30 %')
    await expect(composer).toContainText('(edited)Set the valve to 30 %')
    await box.press('Enter')
    await expect(composer).not.toContainText('Reply to')
    await expect(message(ana.page, 'Done')).toContainText('Ana Keller Set the valve to 30 %')
    await correct('Set the valve to 10 %')
    await expect(message(ana.page, 'Done')).toContainText('(edited after this reply)Set the valve to 10 %')
    await reply('Done again')
    await chooseAction(original(ana.page), 'Delete')
    await ana.page.getByRole('dialog').getByRole('button', { name: 'Delete' }).click()
    await expect(composer).toContainText('This message was deleted.')
  })

  await test.step('regression: the rows stay in place between mouse-down and mouse-up', async () => {
    for (const text of ['First', 'Second', 'Third']) await write(ana.page, channel.name, `${text} valve`)
    await write(ben.page, channel.name, 'Which one?')
    await message(ana.page, 'Second valve').click()
    await expect(message(ana.page, 'Second valve').getByRole('button', { name: /by \d of 2/ })).toBeVisible()
    await message(ana.page, 'Which one?').hover()
    await message(ana.page, 'Which one?')
      .getByRole('button', { name: 'Reply', exact: true })
      .click({ delay: 100 })
    await expect(ana.page.locator('[data-region=textarea]')).toContainText('Reply to Ben Osei')
  })
})

test('a pinned message is in the header of everybody, who go to it from there, until it is unpinned', async ({
  contexts,
  node,
}) => {
  const ana = await addTalker(contexts, node, 'Ana Keller')
  const ben = await addTalker(contexts, node, 'Ben Osei')
  const channel = await addChannel(node, { members: [ana.id, ben.id] })
  await openChannel(ana.page, node, channel)
  await openChannel(ben.page, node, channel)
  await write(ana.page, channel.name, 'The gate opens at six.')
  await chooseAction(message(ana.page, 'at six'), 'Pin')

  const pins = ben.page.getByRole('button', { name: 'Show 1 pinned message' })
  await expect(message(ben.page, 'at six')).toContainText('Pinned')
  const choose = async () => {
    await pins.click()
    await ben.page.getByRole('dialog').getByRole('button', { name: 'The gate opens at six.' }).click()
    await expect(message(ben.page, 'at six')).toBeFocused()
  }
  await choose()
  await choose()

  await chooseAction(message(ben.page, 'at six'), 'Unpin')
  await expect(pins).toBeHidden()
  await expect(message(ben.page, 'at six')).not.toContainText('Pinned')
  await expect(ana.page.getByRole('button', { name: 'Show 1 pinned message' })).toBeHidden()
})

test('text stays text, in every script, and a link is never fetched by itself', async ({
  contexts,
  node,
}) => {
  const ana = await addTalker(contexts, node, 'Ana Keller')
  const channel = await addChannel(node, { members: [ana.id] })
  await openChannel(ana.page, node, channel)
  await write(ana.page, channel.name, '<img src=x onerror=alert(1)> <b>bold</b>')
  await expect(ana.page.locator('article img, article b')).toHaveCount(0)
  await write(ana.page, channel.name, 'وصلت قطع الغيار 👩🏽‍🚒')
  await expect(message(ana.page, 'وصلت').locator('[dir="auto"]', { hasText: 'وصلت' })).toHaveCSS(
    'direction',
    'rtl',
  )
  await write(ana.page, channel.name, 'See https://mast.example/weather, please.')
  const link = ana.page.getByRole('link', { name: 'https://mast.example/weather' })
  await expect(link).toHaveAttribute('rel', /noreferrer/)
  const box = ana.page.getByRole('textbox', { name: `Message ${channel.name}` })
  await box.fill('first')
  await box.press('Shift+Enter')
  await box.pressSequentially('second')
  await box.press('Enter')
  await expect(message(ana.page, 'second')).toContainText('first\nsecond')
})

test('a person who was away finds the unread line, reads upwards page by page, and is back at the newest', async ({
  contexts,
  node,
}) => {
  const ana = await addTalker(contexts, node, 'Ana Keller')
  const ben = await addTalker(contexts, node, 'Ben Osei')
  const channel = await addChannel(node, { members: [ana.id, ben.id] })
  // A person's only channel would open by itself, and be read.
  await addChannel(node, { members: [ben.id] })
  const texts = Array.from({ length: 150 }, (_, i) => `Reading ${i + 1} of the gauge`)
  await sendAll(node, { person: ana, channel: channel.id, texts })

  await ben.page.goto(`${node.url}/messages`)
  const row = ben.page.getByRole('button', { name: new RegExp(channel.name) })
  await expect(row).toContainText('99+')
  await row.click()
  await expect(message(ben.page, 'Reading 150 of the gauge')).toBeVisible()
  await expect(row).not.toContainText('unread')
  const first = message(ben.page, /Reading 1 of the gauge/)
  await expect(async () => {
    await ben.page.locator('article').first().scrollIntoViewIfNeeded()
    await expect(first).toBeVisible({ timeout: 500 })
  }).toPass()
  await expect(ben.page.getByText('This is the start of the conversation.')).toBeVisible()
  const firstSeq = await first.getAttribute('data-seq')
  // By keyboard, because the list can still move the row away from a pointer.
  await first.focus()
  await first.getByRole('button', { name: 'Reply', exact: true }).press('Enter')
  // The button stands below what is read, never on it.
  const newest = ben.page.getByRole('button', { name: 'Jump to latest' })
  await resize(ben.page, { width: 400, height: 800 })
  const conversationBox = await ben.page.locator('[class*="scroller"]').boundingBox()
  const buttonBox = await newest.boundingBox()
  expect(buttonBox?.y).toBeGreaterThanOrEqual(
    (conversationBox?.y ?? 0) + (conversationBox?.height ?? Number.NaN),
  )
  await resize(ben.page, { width: 1280, height: 720 })
  await newest.click()
  await expect(message(ben.page, 'Reading 150 of the gauge')).toBeInViewport()

  await test.step('the quote of a message that is not loaded ends with its deletion', async () => {
    await ben.page.reload()
    const composer = ben.page.locator('[data-region=textarea]')
    await expect(composer).toContainText('Reading 1 of the gauge')
    await expect(first).toHaveCount(0)
    await ana.page.goto(`${node.url}/messages?id=${channel.id}&seq=${firstSeq}`)
    await chooseAction(message(ana.page, /Reading 1 of the gauge/), 'Delete')
    await ana.page.getByRole('dialog').getByRole('button', { name: 'Delete' }).click()
    await expect(composer).toContainText('This message was deleted.')
  })

  await test.step('regression: the rows stay in place between mouse-down and mouse-up', async () => {
    for (const text of ['First', 'Second', 'Third']) await write(ana.page, channel.name, `${text} valve`)
    await write(ben.page, channel.name, 'Which one?')
    await message(ana.page, 'Second valve').click()
    await expect(message(ana.page, 'Second valve').getByRole('button', { name: /by \d of 2/ })).toBeVisible()
    await message(ana.page, 'Which one?').hover()
    await message(ana.page, 'Which one?')
      .getByRole('button', { name: 'Reply', exact: true })
      .click({ delay: 100 })
    await expect(ana.page.locator('[data-region=textarea]')).toContainText('Reply to Ben Osei')
  })
})

test('search finds words in all channels and leads to the message', async ({ contexts, node }) => {
  const ana = await addTalker(contexts, node, 'Ana Keller')
  const channel = await addChannel(node, { members: [ana.id] })
  await openChannel(ana.page, node, channel)
  await write(ana.page, channel.name, 'The quicksilver barometer fell.')
  for (let i = 0; i < 12; i++) await write(ana.page, channel.name, `Filler ${i}`)
  await ana.page.goto(`${node.url}/messages`)
  await expect(ana.page.getByRole('button', { name: new RegExp(channel.name) })).toBeVisible()
  await ana.page.keyboard.press('/')
  await expect(ana.page.getByRole('combobox', { name: 'Find a channel, person or message' })).toBeFocused()
  await ana.page.keyboard.type('quicksilver')
  await ana.page.keyboard.press('Enter')
  await expect(async () => {
    await expect(ana.page.locator('mark', { hasText: 'quicksilver' })).toBeVisible({ timeout: 1000 })
  }).toPass()
  await ana.page.keyboard.press('ArrowDown')
  await expect(ana.page.getByRole('button').filter({ has: ana.page.locator('mark') })).toBeFocused()
  await ana.page.keyboard.press('Enter')
  await expect(message(ana.page, 'The quicksilver barometer fell.')).toBeFocused()
  await ana.page.getByRole('combobox', { name: 'Search messages, files and people' }).press('Escape')
  await expect(ana.page.locator('mark')).toHaveCount(0)
})

test('arrow keys go through channels and messages', async ({ contexts, node }) => {
  const ana = await addTalker(contexts, node, 'Ana Keller')
  const one = await addChannel(node, { members: [ana.id] })
  const two = await addChannel(node, { members: [ana.id] })
  await openChannel(ana.page, node, one)
  await write(ana.page, one.name, 'The first')
  await write(ana.page, one.name, 'The second')
  await ana.page.getByRole('button', { name: one.name, exact: true }).focus()
  await ana.page.keyboard.press('ArrowDown')
  await expect(ana.page.getByRole('button', { name: two.name, exact: true })).toBeFocused()
  await message(ana.page, 'The second').focus()
  await ana.page.keyboard.press('ArrowUp')
  await expect(message(ana.page, 'The first')).toBeFocused()
  await ana.page.keyboard.press('Tab')
  await expect(message(ana.page, 'The first').locator('button:focus')).toHaveCount(1)
})

test('a direct conversation begins from the menu and from Presence, an open channel is joined', async ({
  contexts,
  node,
}) => {
  const ana = await addTalker(contexts, node, 'Ana Keller')
  const zoe = await addTalker(contexts, node, `Zoe ${process.pid} Direct`)
  const open = await addChannel(node, { kind: 'open', members: [] })
  await ana.page.goto(`${node.url}/messages`)
  await ana.page.getByRole('button', { name: 'New conversation' }).click()
  await ana.page.getByRole('menuitem', { name: 'Send a direct message…' }).click()
  await ana.page.getByRole('combobox', { name: 'People' }).fill(zoe.displayName)
  // Inside the dialog, which hides everything else from screen readers.
  await ana.page
    .getByRole('dialog')
    .getByRole('option', { name: new RegExp(zoe.displayName) })
    .click()
  await ana.page.getByRole('button', { name: 'Open', exact: true }).click()
  await write(ana.page, zoe.displayName, 'Only for you.')

  await zoe.page.goto(`${node.url}/presence`)
  await zoe.page.getByRole('textbox', { name: 'Search presence' }).fill(ana.name)
  await zoe.page.getByRole('link', { name: 'Message', exact: true }).click()
  await expect(message(zoe.page, 'Only for you.')).toBeVisible()
  await write(zoe.page, 'Ana Keller', 'Thank you.')
  await expect(ana.page.getByRole('button', { name: 'Read', exact: true })).toBeVisible()
  await zoe.page.goBack()
  await expect(zoe.page.getByRole('heading', { name: 'Presence', level: 1 })).toBeVisible()

  await ana.page.getByRole('button', { name: 'New conversation' }).click()
  await ana.page.getByRole('menuitem', { name: 'Join an open channel…' }).click()
  await ana.page.getByRole('button', { name: `Join ${open.name}` }).click()
  await write(ana.page, open.name, 'I joined by myself.')
})

test('regression: a conversation says that the other person is suspended', async ({
  page,
  context,
  node,
}) => {
  const { id } = await addPerson(node)
  await asOwner(node, (call) => call('people.suspend', { id }))
  await signIn(context, node)
  await page.goto(`${node.url}/messages?person=${id}`)
  await expect(page.getByText('Suspended', { exact: true })).toBeVisible()
})

test('an open conversation shows a suspension at once', async ({ page, context, contexts, node }) => {
  const ben = await addTalker(contexts, node, 'Ben Osei')
  await ben.page.goto(`${node.url}/messages`)
  await signIn(context, node)
  await page.goto(`${node.url}/messages?person=${ben.id}`)
  await expect(page.getByRole('heading', { name: /online Ben Osei/ })).toBeVisible()
  await asOwner(node, (call) => call('people.suspend', { id: ben.id }))
  await expect(page.getByText('Suspended', { exact: true })).toBeVisible()
})

test('what is written while the node is away is sent when it is back', { tag: '@cold' }, async ({
  contexts,
}) => {
  await using node = await startNode()
  const ana = await addTalker(contexts, node, 'Ana Keller')
  const channel = await addChannel(node, { members: [ana.id] })
  await openChannel(ana.page, node, channel)
  await write(ana.page, channel.name, 'Long ago.')
  await write(ana.page, channel.name, 'Before the cut.')
  const other = await ana.page.context().newPage()
  await openChannel(other, node, channel)
  await message(other, 'Long ago.').focus()
  await message(other, 'Long ago.').getByRole('button', { name: 'More actions' }).press('Enter')
  const menuItem = other.getByRole('menuitem', { name: 'Delete', exact: true })
  await expect(menuItem).toBeVisible()
  await node.stop()
  await expect(ana.page.getByText(/Not connected for .*; retrying/)).toBeVisible()
  const box = ana.page.getByRole('textbox', { name: `Message ${channel.name}` })
  await box.fill('Written in the dark.')
  await box.press('Enter')
  const onDevice = ana.page.getByText('Queued on this device until the connection is restored')
  await expect(onDevice).toBeVisible()
  await test.step('regression: a message from another tab leaves an open menu alone', async () => {
    await expect(other.locator('[data-queued]')).toContainText('Written in the dark.')
    await expect(menuItem).toBeVisible()
    await other.close()
  })
  await expectAccessible(ana.page)
  await node.start()
  await expect(message(ana.page, 'Written in the dark.')).toBeVisible()
  await expect(onDevice).toBeHidden()
  await expect(ana.page.getByText(/Not connected/)).toBeHidden()
  await ana.page.reload()
  await expect(message(ana.page, 'Written in the dark.')).toHaveCount(1)
})

test('this browser becomes a device with a key that cannot be taken out of it', async ({
  contexts,
  node,
}) => {
  const ana = await addTalker(contexts, node, 'Ana Keller')
  await ana.page.goto(`${node.url}/messages`)
  await chooseAccountItem(ana.page, 'This browser')
  await ana.page.getByRole('textbox', { name: 'Name of this browser' }).fill('Desk of Ana')
  // The form shows that the device status has loaded. The hint appears only when a device is required.
  await expect(ana.page.getByText('not enrolled')).toHaveCount(0)
  await ana.page.getByRole('button', { name: 'Enrol this browser' }).click()
  const dialog = ana.page.getByRole('dialog', { name: 'This browser as a device' })
  await expect(dialog).toContainText('Desk of Ana')
  await expect(dialog.getByText('Approval code', { exact: true })).toBeVisible()
  const extractable = await ana.page.evaluate(
    () =>
      new Promise((done, fail) => {
        const open = indexedDB.open('holdfast')
        open.onerror = () => fail(open.error)
        open.onsuccess = () => {
          const read = open.result.transaction('keys').objectStore('keys').get('device')
          read.onerror = () => fail(read.error)
          read.onsuccess = () => done((read.result as CryptoKeyPair).privateKey.extractable)
        }
      }),
  )
  expect(extractable).toBe(false)
})

test('messages can be used by everybody, in both themes and on a narrow screen', async ({
  page,
  context,
  node,
}) => {
  const channel = await addChannel(node, { members: [], topic: 'Where everything is shown' })
  await signIn(context, node)
  await openChannel(page, node, channel)
  await write(page, channel.name, 'A message with https://link.example in it')
  await chooseAlarm(page, 'Important', 'Urgent')
  await write(page, channel.name, 'Everybody out')
  await expect(message(page, 'Everybody out')).toContainText('Urgent')
  await expectAccessible(page)
  await resize(page, { width: 400, height: 800 })
  await expect(page.getByRole('navigation', { name: 'Channels' })).toBeHidden()
  await expectAccessible(page)
  await page.getByRole('button', { name: 'Back to channels' }).click()
  await expect(page.getByRole('navigation', { name: 'Channels' })).toBeVisible()
  const wider = await page.evaluate(() => document.documentElement.scrollWidth > window.innerWidth)
  expect(wider, 'the page is wider than the screen').toBe(false)
})
