import type { Page } from '@playwright/test'
import { addPerson, signIn } from './calls.ts'
import { expect, expectAccessible, test } from './fixtures.ts'
import { addChannel, message, openChannel, write } from './talk.ts'

/** Whether the browser would ask before it closes the tab. */
const asksOnClose = (page: Page) =>
  page.evaluate(() => !window.dispatchEvent(new Event('beforeunload', { cancelable: true })))

test('the bell keeps unsaved settings, and leaving them asks first', async ({ page, context, node }) => {
  await signIn(context, node)
  await page.goto(`${node.url}/presence`)
  await page.getByRole('link', { name: 'Settings' }).click()
  await page.getByRole('link', { name: 'Sign-in', exact: true }).click()
  const length = page.getByLabel('Minimum password length')
  await length.fill('15')
  const bell = page.getByRole('button', { name: /^Inbox/ })
  await bell.click()
  await expect(page.getByRole('heading', { name: 'Inbox', exact: true })).toBeInViewport()
  await expectAccessible(page)
  await bell.click()
  await expect(length).toHaveValue('15')
  expect(await asksOnClose(page)).toBe(true)

  const question = page.getByRole('dialog', { name: 'Discard unsaved changes?' })
  for (const leave of [
    () => page.getByRole('link', { name: 'Retention' }).click(),
    () => page.getByRole('link', { name: 'People' }).click(),
    () => page.evaluate(() => history.back()),
  ]) {
    await leave()
    await question.getByRole('button', { name: 'Cancel' }).click()
    await expect(length).toHaveValue('15')
    await expect(page).toHaveURL(/settings\?tab=sign-in/)
  }
  await page.evaluate(() => history.back())
  await question.getByRole('button', { name: 'Discard and leave' }).click()
  await expect(page.getByRole('heading', { name: 'General' })).toBeVisible()
  await page.goForward()
  await length.fill('15')
  await page.getByRole('link', { name: 'People' }).click()
  await question.getByRole('button', { name: 'Discard and leave' }).click()
  await expect(page.getByRole('heading', { name: 'People', level: 1 })).toBeVisible()
  expect(await asksOnClose(page)).toBe(false)
})

test('the composer leaves Enter to an input method, and protects unsent messages', async ({
  page,
  context,
  node,
}) => {
  const person = await addPerson(node)
  await signIn(context, node, person)
  const channel = await addChannel(node, { members: [person.id] })
  let isHeld = false
  const held: (() => void)[] = []
  await page.routeWebSocket('**/client/v1', (socket) => {
    const server = socket.connectToServer()
    socket.onMessage((frame) => (isHeld ? held.push(() => server.send(frame)) : server.send(frame)))
  })
  await openChannel(page, node, channel)
  const box = page.getByRole('textbox', { name: `Message ${channel.name}` })

  // Safari's order: the composition ends before the keydown.
  await box.fill('開け')
  const devtools = await context.newCDPSession(page)
  await devtools.send('Input.dispatchKeyEvent', {
    type: 'rawKeyDown',
    key: 'Enter',
    windowsVirtualKeyCode: 229,
  })
  await expect(box).toHaveValue('開け')

  isHeld = true
  await box.press('Enter')
  await expect.poll(() => asksOnClose(page)).toBe(true)
  isHeld = false
  for (const send of held) send()
  await expect(message(page, '開け')).toBeVisible()
  await expect.poll(() => asksOnClose(page)).toBe(false)

  // Each line has its own direction: the "3" of the English line is on the left.
  await write(page, channel.name, 'המשאבה לא עובדת\n3 pumps are down')
  const [digit = 0, word = 0] = await page
    .getByRole('article')
    .getByText('3 pumps are down')
    .evaluate(({ firstChild: text }) =>
      ['3', 'p'].map((character) => {
        const range = new Range()
        if (text !== null) range.setStart(text, text.textContent?.indexOf(character) ?? 0)
        if (text !== null) range.setEnd(text, range.startOffset + 1)
        return range.getBoundingClientRect().left
      }),
    )
  expect(digit).toBeLessThan(word)
})
