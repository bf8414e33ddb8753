import { X509Certificate } from 'node:crypto'
import { readFile } from 'node:fs/promises'
import type { Page } from '@playwright/test'
import { expect, expectAccessible, test } from './fixtures.ts'
import { startNode } from './node.ts'

const password = 'violet canyon ladder mosaic'

async function enterCode(page: Page, code: string) {
  await page.getByLabel('Set-up code').fill(code)
  await page.getByRole('button', { name: 'Continue' }).click()
}

async function enterFacility(page: Page) {
  await page.getByRole('textbox', { name: 'Facility' }).fill('Saint Brendan’s')
  await page.getByLabel('Node name').fill('tower-1')
  await expect(
    page.getByText(/This node’s address will be https:\/\/tower-1\.saint-brendans\.internal:/),
  ).toBeVisible()
  await page.getByRole('button', { name: 'Continue' }).click()
}

async function enterOwner(page: Page, secret = password) {
  await page.getByLabel('Login name').fill('brendan')
  await page.getByRole('textbox', { name: 'Password', exact: true }).fill(secret)
  await page.getByRole('textbox', { name: 'Confirm password' }).fill(secret)
  await page.getByRole('button', { name: 'Set up the node' }).click()
}

test('first boot: from the code on the console to the overview', { tag: '@quick' }, async ({ page }) => {
  await using node = await startNode({ isSetUp: false })
  await page.goto(node.url)
  await expect(page).toHaveURL(/\/setup$/)
  await expect(page.getByRole('heading', { name: 'Set up this node' })).toBeVisible()
  // Regression: the lower edge of the window cut the button off.
  await expect(page.getByRole('button', { name: 'Continue' })).toBeInViewport({ ratio: 1 })
  await expectAccessible(page)

  await enterCode(page, node.setupCode ?? '')
  await enterFacility(page)
  await enterOwner(page)

  const codes = page.getByRole('list', { name: 'Recovery codes' }).getByRole('listitem')
  await expect(codes).toHaveCount(10)
  // The CA was limited to the facility's names just now, and has another fingerprint than before.
  const ca = await (await page.request.get(`${node.url}/ca.pem`)).text()
  const caFingerprint = new X509Certificate(ca).fingerprint256
  await expect(page.getByText(caFingerprint)).toBeVisible()
  await expect(page.locator('footer').getByText(/^CA fingerprint/)).toContainText(caFingerprint.slice(0, 23))
  // Regression: the page stayed where the step before had been scrolled to, with the title out of sight.
  await expect.poll(() => page.evaluate(() => window.scrollY)).toBe(0)
  const shown = await codes.allTextContents()
  await expectAccessible(page)

  const downloading = page.waitForEvent('download')
  await page.getByRole('button', { name: 'Download as text' }).click()
  const text = await readFile(await (await downloading).path(), 'utf8')
  for (const code of shown) expect(text).toContain(code)
  expect(text).toContain(caFingerprint)
  expect(text).toContain(await page.getByText(/^AGE-SECRET-KEY-1\w{58}$/).innerText())
  expect(text).toContain(`https://tower-1.saint-brendans.internal:${node.port}`)

  // The kit cannot be shown twice by the node, so a reload must not lose it.
  await page.reload()
  await expect(codes).toHaveText(shown)

  await page.getByRole('button', { name: 'Open the overview' }).click()
  await expect(page.getByText('Save the recovery kit, then tick this box')).toBeVisible()
  await page.getByLabel('I have printed or saved').check()
  await page.getByRole('button', { name: 'Open the overview' }).click()
  await expect(page.getByRole('heading', { name: 'Overview', level: 1 })).toBeVisible()
  await expect(page.getByText('Saint Brendan’s').first()).toBeVisible()

  await test.step('the wizard is closed for good', async () => {
    await page.goto(`${node.url}/setup`)
    await expect(page).toHaveURL(/\/login$/)
  })

  await test.step('a code of the kit signs in with a new password, once', async () => {
    await page.context().clearCookies()
    await page.goto(`${node.url}/login`)
    const recover = async () => {
      await page.getByRole('button', { name: 'Use a recovery code' }).click()
      await page.getByRole('textbox', { name: 'Login name' }).fill('brendan')
      await page.getByLabel('Recovery code').fill(shown[3]?.toLowerCase() ?? '')
      await page.getByRole('textbox', { name: 'New password', exact: true }).fill('another four random words')
      await page.getByRole('textbox', { name: 'Confirm password' }).fill('another four random words')
      await page.getByRole('button', { name: 'Set password and sign in' }).click()
    }
    await recover()
    await expect(page.getByRole('heading', { name: 'Overview', level: 1 })).toBeVisible()
    await page.context().clearCookies()
    await page.goto(`${node.url}/login`)
    await recover()
    await expect(page.getByRole('main').getByRole('alert')).toContainText(
      'Incorrect login name or recovery code',
    )
  })
})

test('what is wrong is said at the step where it is corrected, and a reload goes on there', async ({
  page,
}) => {
  await using node = await startNode({ isSetUp: false })
  await page.goto(`${node.url}/setup`)
  await page.getByRole('button', { name: 'Continue' }).click()
  await expect(page.getByText('Enter the 8 letters and digits shown on the node’s console.')).toBeVisible()

  // Regression: a wrong code was noticed only at the end of the wizard.
  await enterCode(page, 'AAAA-AAAA')
  await expect(page.getByText(/set-up code is wrong/)).toBeVisible()
  await expect(page.getByLabel('Set-up code')).toHaveAttribute('aria-invalid', 'true')
  await enterCode(page, node.setupCode ?? '')
  await enterFacility(page)
  await page.reload()
  await expect(page.getByLabel('Login name')).toBeVisible()

  await enterOwner(page, 'short')
  await expect(page.getByText(/has 5 characters; the minimum is 10/)).toBeVisible()

  // A draft may hold the code of a node that was set up again since: the wizard leads back to it and keeps the rest.
  await page.evaluate(() => {
    const draft = JSON.parse(sessionStorage.getItem('holdfast-setup-draft') ?? '{}')
    sessionStorage.setItem('holdfast-setup-draft', JSON.stringify({ ...draft, code: 'AAAA-AAAA' }))
  })
  await page.reload()
  await enterOwner(page)
  await expect(page.getByText(/set-up code is wrong/)).toBeVisible()
  await enterCode(page, node.setupCode ?? '')
  await expect(page.getByRole('textbox', { name: 'Facility' })).toHaveValue('Saint Brendan’s')
  await page.getByRole('button', { name: 'Continue' }).click()
  await expect(page.getByLabel('Login name')).toHaveValue('brendan')

  // Long enough for the browser, but the facility's own name: the node refuses it.
  await page.getByRole('textbox', { name: 'Password', exact: true }).fill('Saint Brendan’s')
  await page.getByRole('textbox', { name: 'Confirm password' }).fill('Saint Brendan’s')
  await page.getByRole('button', { name: 'Set up the node' }).click()
  await expect(page.getByText(/password is your name or the facility name/)).toBeVisible()
  await expect(page.getByRole('textbox', { name: 'Password', exact: true })).toHaveAttribute(
    'aria-invalid',
    'true',
  )
})
