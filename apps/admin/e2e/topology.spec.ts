import { signIn } from './calls.ts'
import { expect, expectAccessible, test } from './fixtures.ts'
import { nodeName, startNode } from './node.ts'
import { queryOverHttp } from './queries.ts'

const plan =
  '<svg xmlns="http://www.w3.org/2000/svg" width="1200" height="800"><rect width="1200" height="800" fill="white"/><path d="M60 60H700V480H60Z" stroke="black" fill="none"/></svg>'

test('an operator puts the nodes into place on a plan, by the keyboard alone', { tag: '@cold' }, async ({
  page,
  context,
}) => {
  await using node = await startNode()
  await signIn(context, node)
  await queryOverHttp(page, 'topology.get')
  // A node on loopback is in no network that could get a name.
  await page.route('**/trpc/topology.get*', async (route) => {
    const response = await route.fetch()
    const body = (await response.text()).replace('"networks":[]', '"networks":["10.2.0.0/24"]')
    await route.fulfill({ response, body })
  })
  await page.goto(`${node.url}/nodes`)
  const card = page.getByRole('region', { name: 'Topology diagram' }).getByLabel(nodeName)
  await card.press('Enter')
  await expect(page.getByRole('heading', { name: nodeName, level: 1 })).toBeVisible()
  await page.getByRole('link', { name: 'All nodes' }).press('Enter')
  await expect(page.getByRole('heading', { name: 'Online', exact: true })).toBeVisible()
  await expectAccessible(page)
  await page.getByRole('button', { name: 'Arrange' }).press('Enter')
  await page.setInputFiles('input[type=file]', {
    name: 'plan.svg',
    mimeType: 'image/svg+xml',
    buffer: Buffer.from(plan),
  })
  // What the browser drew, and not what was in the file.
  await expect(page.locator('image')).toHaveAttribute('href', /^data:image\/jpeg/)
  const before = await card.boundingBox()
  for (let i = 0; i < 5; i++) await card.press('Shift+ArrowRight')
  const networkName = page.getByLabel('Name of 10.2.0.0/24')
  await networkName.fill(' Pier ')
  await page.getByRole('button', { name: 'Save' }).press('Enter')
  await expect(page.getByRole('button', { name: 'Save' })).toHaveCount(0)
  await page.reload()
  await expect(page.locator('image')).toBeVisible()
  expect((await card.boundingBox())?.x).toBeGreaterThan((before?.x ?? 0) + 50)
  await expectAccessible(page)
  await page.getByRole('button', { name: 'Arrange' }).press('Enter')
  await expect(networkName).toHaveValue('Pier')
  const sent = page.waitForRequest('**/trpc/topology.arrange*')
  await page.getByRole('button', { name: 'Use automatic layout' }).press('Enter')
  expect((await sent).postData()).toContain('"places":{}')
  await expect(networkName).toHaveCount(0)
  // As at a site whose line is cut: what was true before is not shown as if it still were.
  const error = { message: 'Cut off.', code: -32603, data: { holdfast: 'busy', httpStatus: 503 } }
  await page.route('**/trpc/topology.get*', (route) => route.fulfill({ status: 503, json: { error } }))
  await expect(page.getByText('Cut off.')).toBeVisible()
  await expect(card).toHaveCount(0)
})
