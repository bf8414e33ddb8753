/** The pictures that are taken from the demo. guides/guides.spec.ts takes the others. */
import { signIn } from './calls.ts'
import { resize } from './contexts.ts'
import { startDemo } from './demo-node.ts'
import { expect, test } from './fixtures.ts'
import { capture, charactersWithoutFont, openReaderPage, savePicture, usePhone } from './pictures.ts'

test('the demo shows a healthy console, a lively chat and an alarm on a phone', async ({ contexts }) => {
  await using demo = await startDemo()
  const page = await openReaderPage(contexts)
  await signIn(page.context(), demo, demo)
  await resize(page, { width: 1280, height: 800 })
  const take = async (name: string) => savePicture(page, name, [await capture(page)])
  const conversation = (name: string) =>
    page.getByRole('navigation', { name: 'Channels' }).getByRole('button', { name: new RegExp(`^${name}`) })

  await page.goto(demo.url)
  await page.getByRole('button', { name: 'Not now' }).click()
  for (const [name, known] of [
    ['presence', 'Sigrid Nygård'],
    ['audit', 'Signed in'],
  ] as const) {
    await page.getByRole('link', { name: new RegExp(`^${name}$`, 'i') }).click()
    await expect(page.getByRole('main').getByText(known).visible().first()).toBeVisible()
    await take(name)
  }

  await page.getByRole('link', { name: /^Messages/ }).click()
  await conversation('traffic').click()
  await expect(page.getByRole('button', { name: 'Show aurelia-star.png' })).toBeInViewport()
  await take('messages')

  // By now, most of the demo's people have connected.
  await resize(page, { width: 1280, height: 630 })
  await page.goto(demo.url)
  await expect(page.getByRole('heading', { name: 'Healthy' })).toBeVisible()
  await take('overview')

  await usePhone(page)
  await page.goto(`${demo.url}/messages`)
  await expect(conversation('traffic')).toBeVisible()
  const list = await capture(page)
  await page.getByRole('button', { name: 'Duty', exact: true }).click()
  await expect(page.getByRole('region', { name: 'My shifts' })).toBeVisible()
  const duty = await capture(page)
  await page.getByRole('button', { name: /^Chats/ }).click()
  await conversation('try-an-alarm').click()
  await page.getByRole('button', { name: '🔔' }).click()
  await expect(page.getByRole('alert').getByRole('button', { name: 'Acknowledge' })).toBeVisible()
  await savePicture(page, 'phone', [list, await capture(page), duty])
})

test('a character without a font is found', async ({ page }) => {
  await page.setContent('<p>Nygård \u{10ff00}</p><input value="\u{10ff01}">')
  expect(await page.evaluate(charactersWithoutFont)).toEqual(['\u{10ff00}', '\u{10ff01}'])
})
