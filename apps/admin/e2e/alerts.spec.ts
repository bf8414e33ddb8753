import { addPerson, mutate, signIn } from './calls.ts'
import { expect, expectAccessible, test } from './fixtures.ts'
import { startNode } from './node.ts'

test('an owner finds an alert behind the bell, mutes it, adds a mail rule, and takes over the relay of an operator who leaves', async ({
  page,
  context,
  request,
  playwright,
}) => {
  await using node = await startNode()
  // A scrape without a token raises an alert.
  await request.get(`${node.url}/metrics`, { ignoreHTTPSErrors: true })
  await signIn(context, node)
  await page.goto(`${node.url}/settings`)
  await page.getByRole('button', { name: /^Inbox, \d+ new/ }).click()
  await expect(page.getByRole('list', { name: 'Alerts and approvals' })).toContainText('metrics')
  await expectAccessible(page)
  await page.getByRole('button', { name: 'All alerts' }).click()
  const alert = page.getByRole('row', { name: /metrics/ })
  await expect(alert.getByRole('link', { name: 'Open node' })).toBeVisible()
  await alert.getByRole('button').last().click()
  await page.getByRole('menuitem', { name: 'Snooze for 1 hour' }).click()
  await expect(alert).toContainText('Snoozed until')
  await alert.getByRole('button', { name: 'Details' }).click()
  await expect(page.getByRole('definition')).toContainText('metrics')
  await expectAccessible(page)

  await page.getByRole('tab', { name: 'Alert delivery' }).click()
  const dialog = page.getByRole('dialog')
  for (const place of [page, dialog])
    await place.getByRole('button', { name: 'Switch off default delivery' }).click()
  await page.getByRole('button', { name: 'Switch on default delivery' }).click()
  await expect(page.getByText('Alerts ring each owner and operator')).toBeVisible()
  await page.getByRole('button', { name: 'Set up mail relay' }).click()
  await dialog.getByLabel('SMTP server').fill('127.0.0.1')
  // No mail is due within the rule's delay, so any port of the test's own will do.
  await dialog.getByRole('spinbutton', { name: 'Port' }).fill(new URL(node.url).port)
  await dialog.getByLabel('Sender address').fill('holdfast@site')
  await dialog.getByRole('button', { name: 'Save' }).click()
  await expect(page.getByText('Mail is sent through 127.0.0.1')).toBeVisible()
  await page.getByRole('button', { name: 'Add rule' }).click()
  await dialog.getByRole('textbox', { name: 'Name' }).fill('On call')
  await expect(dialog.getByRole('checkbox', { name: 'Ring as an alarm' })).toBeChecked()
  await dialog.getByRole('radio', { name: 'Send mail' }).check()
  await dialog.getByLabel('Recipients').fill('ops@site')
  await dialog.getByRole('button', { name: 'Save' }).click()
  await expect(page.getByRole('row', { name: /On call/ })).toContainText('ops@site')
  await expectAccessible(page)

  const operator = await addPerson(node, { role: 'operator', displayName: 'Otto' })
  const login = { name: operator.name, password: operator.password, cookie: true }
  await using calls = await playwright.request.newContext({ ignoreHTTPSErrors: true })
  await mutate(calls, node, 'auth.login', login)
  await mutate(calls, node, 'ownership.takeOver', { ids: ['mail-relay'] })
  await page.goto(`${node.url}/people`)
  await page.getByRole('row', { name: /Otto/ }).getByRole('button').last().click()
  await page.getByRole('menuitem', { name: 'Suspend…' }).click()
  await expect(dialog).toContainText('Mail relay stops sending data.')
  await dialog.getByRole('button', { name: 'Suspend' }).click()
  await expect(dialog).toBeHidden()
  await page.goto(`${node.url}/alerts`)
  await page.getByRole('link', { name: 'Open ownership' }).click()
  const relay = page.getByRole('row', { name: /Mail relay/ })
  await expect(relay).toContainText('Paused')
  await expectAccessible(page)
  await relay.getByRole('button', { name: 'Take over' }).click()
  await dialog.getByRole('button', { name: 'Take over' }).click()
  await expect(relay).not.toContainText('Otto')
})
