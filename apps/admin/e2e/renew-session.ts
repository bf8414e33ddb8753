import type { Locator, Page } from '@playwright/test'
import { expect } from './expect.ts'

const sessionId = (page: Page): Promise<string | undefined> =>
  page.evaluate(async () => (await (await fetch('/trpc/auth.me')).json()).result?.data.sessionId)

/** Renews the session on the account page, which must stay open. @param signIn completes the dialog */
export async function renewSession(page: Page, signIn: (dialog: Locator) => Promise<unknown>): Promise<void> {
  const renew = page.getByRole('button', { name: 'Renew session' })
  await expect(renew).toBeVisible()
  const [url, previous] = [page.url(), await sessionId(page)]
  await renew.click()
  const dialog = page.getByRole('dialog', { name: 'Renew session' })
  await signIn(dialog)
  await expect(dialog).toHaveCount(0)
  expect([previous, undefined]).not.toContain(await sessionId(page))
  await expect(renew).toBeVisible()
  expect(page.url()).toBe(url)
}
