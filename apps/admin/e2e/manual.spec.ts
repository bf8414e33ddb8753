import { expect, test } from './fixtures.ts'

test('a node serves its manual without a sign-in, with search', async ({ page, node }) => {
  await page.goto(`${node.url}/login`)
  await page.goto(node.url + (await page.getByRole('link', { name: 'Manual' }).getAttribute('href')))
  await expect(page).toHaveTitle(/Holdfast \d+\.\d+\.\d+ manual/)

  await page.getByRole('button', { name: 'Search' }).click()
  await page.getByRole('searchbox').fill('UPS syslog')
  await page
    .getByRole('link', { name: /Connect a UPS by syslog/ })
    .first()
    .click()
  await expect(page).toHaveURL(`${node.url}/manual/operating/equipment#connect-a-ups-by-syslog`)
  await page.reload()
  await expect(page.getByRole('heading', { name: /Connect a UPS by syslog/ })).toBeInViewport()
})
