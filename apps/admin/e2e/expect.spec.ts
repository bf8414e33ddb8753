import { expect, test } from './fixtures.ts'

test('toBeVisible fails for hidden, missing and ambiguous elements', async ({ page }) => {
  await page.setContent('<p>Shown</p><p hidden>Hidden</p>')
  const briefly = { timeout: 100 }
  await expect(page.getByText('Shown')).toBeVisible()
  await expect(expect(page.getByText('Shown')).not.toBeVisible(briefly)).rejects.toThrow('Timeout')
  for (const text of ['Hidden', 'Missing']) {
    await expect(page.getByText(text)).not.toBeVisible()
    await expect(expect(page.getByText(text)).toBeVisible(briefly)).rejects.toThrow('Timeout')
  }
  await expect(expect(page.locator('p')).toBeVisible()).rejects.toThrow('strict mode violation')
})
