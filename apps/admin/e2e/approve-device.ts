import { expect, type Page } from '@playwright/test'

/** Unfolds the list of pending devices. */
export async function showPending(page: Page): Promise<void> {
  const toggle = page.getByRole('main').getByRole('button', { name: /^\d+ devices? waiting for approval$/ })
  if ((await toggle.getAttribute('aria-expanded')) !== 'true') await toggle.click()
}

/** Approves a pending device after a look at its approval code. */
export async function approveDevice(page: Page, name: string): Promise<void> {
  await showPending(page)
  await page.getByRole('button', { name: `Approve ${name}` }).click()
  const dialog = page.getByRole('dialog', { name: `Approve “${name}”?` })
  await expect(dialog.getByText(/^\d{4}( \d{4}){4}$/)).toBeVisible()
  await dialog.getByRole('button', { name: 'Approve' }).click()
  await expect(dialog).toBeHidden()
}
