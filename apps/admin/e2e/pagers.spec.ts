/** Connecting a phone. An HTTPS request for the JSON stream stands in for the ntfy app. */
import { once } from 'node:events'
import type { IncomingMessage } from 'node:http'
import { get } from 'node:https'
import { approveDevice } from './approve-device.ts'
import { addPerson, signIn } from './calls.ts'
import { expect, expectAccessible, resize, test } from './fixtures.ts'

async function subscribe(url: string, auth: string) {
  const request = get(`${url}/json`, { auth, rejectUnauthorized: false })
  const [response] = (await once(request, 'response')) as [IncomingMessage]
  const stream = { status: response.statusCode, text: '', isClosed: false }
  response.on('data', (chunk) => (stream.text += chunk))
  // Revocation may reset the connection.
  response.on('error', () => {}).on('close', () => (stream.isClosed = true))
  return stream
}

test('a member connects a phone, which is approved, rings, appears in the console and is removed', async ({
  contexts,
  page,
  context,
  node,
}) => {
  const name = `Duty phone ${process.pid}`
  const person = await addPerson(node, { displayName: `Pia Pager ${process.pid}` })
  await signIn(context, node, person)
  await page.goto(`${node.url}/account`)
  await page.getByRole('button', { name: 'Connect a phone' }).click()
  const dialog = page.getByRole('dialog', { name: 'Connect a phone' })
  await dialog.getByRole('textbox', { name: 'Name of the phone' }).fill(name)
  await dialog.getByRole('button', { name: 'Continue' }).click()

  const status = dialog.getByRole('status')
  await expect(status).toContainText(/Awaiting approval.*\d{4}( \d{4}){4}/)
  await expect(dialog.getByRole('button', { name: 'Ring this phone' })).toBeDisabled()
  const [server, user, password, topic] = await dialog.getByRole('definition').allInnerTexts()
  expect([server, user]).toEqual([node.url, person.name])
  const link = dialog.getByRole('link', { name: 'Subscribe in ntfy' })
  await expect(link).toHaveAttribute('href', `ntfy://localhost:${node.port}/${topic}?display=North%20Harbour`)
  await expect(dialog.getByRole('img', { name: 'QR code: Subscribe in ntfy' })).toBeVisible()
  await expectAccessible(page)

  const staff = await contexts.openPage()
  await signIn(staff.context(), node)
  await staff.goto(`${node.url}/devices`)
  await approveDevice(staff, name)
  await expect(staff.getByRole('row', { name })).toContainText(/Pager$/)
  await expect(status).toContainText('Not connected')

  const phone = await subscribe(`${server}/${topic}`, `${user}:${password}`)
  expect(phone.status).toBe(200)
  await expect(status).toHaveText('Connected')
  await staff.goto(`${node.url}/presence`)
  await expect(staff.getByText(`${name} (pager)`)).toBeVisible()

  // On the phone itself, the link replaces the QR code.
  await resize(page, { width: 390, height: 844 })
  await expect(dialog.getByRole('img', { name: /^QR code/ })).toHaveCount(0)
  await expect(link).toBeVisible()
  await dialog.getByRole('button', { name: 'Ring this phone' }).click()
  await expect.poll(() => phone.text).toContain('"priority":5')
  await dialog.getByRole('button', { name: 'Done' }).click()
  await expect(page.getByText(String(password))).toHaveCount(0)

  await expect(page.getByRole('list', { name: 'Pagers' })).toContainText('Connected')
  await expectAccessible(page)
  await page.getByRole('button', { name: `Remove ${name}` }).click()
  await page.getByRole('dialog').getByRole('button', { name: 'Remove' }).click()
  await expect(page.getByRole('list', { name: 'Pagers' })).toHaveCount(0)
  await expect.poll(() => phone.isClosed).toBe(true)
})
