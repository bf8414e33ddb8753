import { expect, type Page } from '@playwright/test'

/** Approves a waiting device after a look at its whole thumbprint. */
export async function approveDevice(page: Page, name: string): Promise<void> {
  await page.getByRole('button', { name: `Approve ${name}` }).click()
  const dialog = page.getByRole('dialog', { name: `Approve “${name}”?` })
  // Base64url of 32 bytes.
  await expect(dialog.getByText(/^[\w-]{43}$/)).toBeVisible()
  await dialog.getByRole('button', { name: 'Approve' }).click()
  await expect(dialog).toBeHidden()
}
