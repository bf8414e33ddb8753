import { expect, expectAccessible, test } from './fixtures.ts'

const fadingPage = (colour: string) => `<!doctype html><html lang="en"><title>Fade-in</title>
  <style>@keyframes fade { from { opacity: 0.2 } } @keyframes spin { to { rotate: 1turn } }</style>
  <script>
    setInterval(() => {
      const { matches } = matchMedia('(prefers-color-scheme: dark)')
      document.documentElement.classList.toggle('pf-v6-theme-dark', matches)
    }, 20)
  </script>
  <p style="color: ${colour}; animation: fade 3600s">Enter a name.</p>
  <div style="animation: spin 1s infinite"></div>`

test('the accessibility check measures contrast at the end of an animation', async ({ page }) => {
  await page.setContent(fadingPage('#ccc'))
  await expect(expectAccessible(page)).rejects.toThrow('color-contrast')
  await page.setContent(fadingPage('#000'))
  await expectAccessible(page)
})

test('the accessibility check measures a repeated text again when its colours differ', async ({ page }) => {
  for (const style of ['color: #ccc', 'background: #333', 'opacity: 0.2']) {
    await page.setContent(fadingPage('#000'))
    await page.evaluate(() =>
      document.body.insertAdjacentHTML('beforeend', '<div><p>Row</p></div>'.repeat(3)),
    )
    await expectAccessible(page)
    await page
      .locator('div:has(p)')
      .last()
      .evaluate((row, text) => row.setAttribute('style', text), style)
    await expect(expectAccessible(page)).rejects.toThrow('color-contrast')
  }
})
