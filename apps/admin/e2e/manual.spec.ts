import { expect, test } from './fixtures.ts'

test('a node serves its manual without a sign-in, with search', async ({ page, node }) => {
  await page.goto(`${node.url}/login`)
  await page.goto(node.url + (await page.getByRole('link', { name: 'Manual' }).getAttribute('href')))
  await expect(page).toHaveTitle(/Holdfast \d+\.\d+\.\d+ manual/)

  await page.getByRole('button', { name: 'Search' }).click()
  await page.getByRole('searchbox').fill('change a source')
  await page
    .getByRole('link', { name: /Change a source/ })
    .first()
    .click()
  await expect(page).toHaveURL(`${node.url}/manual/operating/equipment#change-a-source`)
  await page.reload()
  await expect(page.getByRole('heading', { name: /Change a source/ })).toBeInViewport()
})
