import type { Page } from '@playwright/test'
import { addPerson, asOwner, type Credentials, signIn } from './calls.ts'
import { expect, expectAccessible, test } from './fixtures.ts'
import { addChannel, message, sendAll } from './talk.ts'

async function submitSignIn(page: Page, person: Credentials, [name, password]: [string, string]) {
  await page.getByRole('textbox', { name }).fill(person.name)
  await page.getByLabel(password, { exact: true }).fill(person.password)
  await page.keyboard.press('Enter')
}

test('a German browser signs in and chats in German, and can switch to English', async ({
  contexts,
  node,
}) => {
  const ana = await addPerson(node, { displayName: 'Ana Keller' })
  const channel = await addChannel(node, { members: [ana.id] })
  const page = await (await contexts.openCold({ locale: 'de-DE' })).newPage()
  await page.goto(`${node.url}/messages?id=${channel.id}`)
  await expect(page).toHaveTitle('Anmelden · Holdfast')
  await expect(page.locator('html')).toHaveAttribute('lang', 'de')
  await submitSignIn(page, { ...ana, password: 'not the password' }, ['Anmeldename', 'Passwort'])
  await expect(page.getByRole('heading', { name: 'Fehler: Anmeldename oder Passwort falsch' })).toBeVisible()
  await submitSignIn(page, ana, ['Anmeldename', 'Passwort'])

  const box = page.getByLabel(`Nachricht an ${channel.name}`)
  await box.fill('Das Tor ist offen.')
  await box.press('Enter')
  await expect(message(page, 'Das Tor ist offen.')).toBeVisible()
  await expect(page).toHaveTitle(/Nachrichten · Holdfast$/)

  await test.step('a notice is rendered from its ID, with the current name of its person', async () => {
    const { id } = await addPerson(node, { displayName: 'Stellv. Schichtleiter' })
    await asOwner(node, (call) => call('alarmPolicy.set', { channel: channel.id, steps: [{ people: [id] }] }))
    await expect(page.getByText(/außerhalb.*: Stellv\. Schichtleiter\./).first()).toBeVisible()
    await asOwner(node, (call) => call('people.update', { id, displayName: 'Ida Berg' }))
    await expect(page.getByText(/außerhalb.*: Ida Berg\./).first()).toBeVisible()
  })

  await page.getByRole('button', { name: 'Kontomenü für Ana Keller' }).click()
  await page.getByRole('menuitem', { name: 'Sprache…' }).click()
  const dialog = page.getByRole('dialog', { name: 'Sprache' })
  await expect(dialog.getByText('Maschinell übersetzt')).toBeVisible()
  await expect(dialog.getByRole('button', { name: 'Schließen' })).toBeVisible()
  await expectAccessible(page)
  await dialog.getByRole('radio', { name: 'English' }).check()
  await dialog.getByRole('button', { name: 'Speichern' }).click()
  await expect(page.getByLabel(`Message ${channel.name}`, { exact: true })).toBeVisible()
  await expect(page.locator('html')).toHaveAttribute('lang', 'en')
})

test('Arabic, chosen at sign-in, is right to left in the chat and on the account page', async ({
  page,
  node,
}) => {
  const omar = await addPerson(node, { displayName: 'عمر حداد' })
  const ben = await addPerson(node, { displayName: 'Ben Osei' })
  const channel = await addChannel(node, { members: [omar.id, ben.id] })
  await sendAll(node, { person: ben, channel: channel.id, texts: ['The gate is open.'] })
  await page.goto(`${node.url}/messages?id=${channel.id}`)
  await page.getByRole('button', { name: 'Language: English' }).click()
  await page.getByRole('radio', { name: 'العربية' }).check()
  await page.getByRole('button', { name: 'Save' }).click()
  await expect(page.getByRole('heading', { name: 'تسجيل الدخول' })).toBeVisible()
  await expect(page.locator('html')).toHaveAttribute('dir', 'rtl')
  await expectAccessible(page)
  await submitSignIn(page, omar, ['اسم المستخدم', 'كلمة المرور'])

  const box = page.getByLabel(`رسالة إلى ${channel.name}`)
  await box.fill('البوابة مفتوحة.')
  await box.press('Enter')
  await expect(message(page, 'البوابة مفتوحة.')).toBeVisible()
  const account = page.getByRole('button', { name: 'قائمة حساب عمر حداد' })
  const [sidebar, composer] = [await account.boundingBox(), await box.boundingBox()]
  expect(sidebar?.x).toBeGreaterThan(composer?.x ?? Number.POSITIVE_INFINITY)
  await expectAccessible(page)

  await account.click()
  await page.getByRole('menuitem', { name: 'حسابي' }).click()
  await expect(page.getByRole('heading', { name: 'حسابي' })).toBeVisible()

  await test.step('the language leaves with the user, and returns from the account', async () => {
    await page.goBack()
    await account.click()
    await page.getByRole('menuitem', { name: 'تسجيل الخروج' }).click()
    await submitSignIn(page, omar, ['Login name', 'Password'])
    await expect(account).toBeVisible()
  })
})

test('the console is in German, but stays English for French', async ({ contexts, node }) => {
  const french = await (await contexts.openCold({ locale: 'fr-FR' })).newPage()
  await signIn(french.context(), node)
  await french.goto(`${node.url}/messages`)
  await french.getByRole('button', { name: 'Console d’administration' }).click()
  await expect(french.getByRole('heading', { name: 'Overview', level: 1 })).toBeVisible()
  await expect(french.locator('html')).toHaveAttribute('lang', 'en')

  const page = await (await contexts.openCold({ locale: 'de-CH' })).newPage()
  await signIn(page.context(), node)
  await page.goto(`${node.url}/messages`)
  await page.getByRole('button', { name: /^Kontomenü/ }).hover()
  await expect.poll(() => page.evaluate(() => Object.keys(globalThis.holdfastParts ?? {}).length)).toBe(2)
  await page.getByRole('button', { name: /konsole/i }).click()
  await page
    .getByRole('link', { name: /^Personen/ })
    .first()
    .click()
  await expect(page.getByRole('heading', { name: 'Personen & Gruppen' })).toBeVisible()
  await expect(page.getByRole('row', { name: /Eigentümer/ })).toBeVisible()
  await page.getByRole('link', { name: 'Übersicht' }).click()
  await expect(page).toHaveTitle(/Übersicht · Holdfast$/)
})

test('without the catalogue, the page is English and left to right', async ({ contexts, node }) => {
  const page = await (await contexts.openCold({ locale: 'ar-EG' })).newPage()
  await page.route('**/locales/**', (route) => route.fulfill({ status: 404 }))
  await page.goto(`${node.url}/login`)
  await expect(page.getByRole('heading', { name: 'Sign in' })).toBeVisible()
  await expect(page.locator('html')).toHaveAttribute('lang', 'en')
  await expect(page.locator('html')).not.toHaveAttribute('dir', 'rtl')
})
