import { readFile } from 'node:fs/promises'
import { freePort } from '../../node/test/free-ports.ts'
import { addPerson, signIn } from './calls.ts'
import { expect, expectAccessible, test } from './fixtures.ts'

test('the log is searched, an event is read, the chain is verified and taken away', async ({
  page,
  context,
  node,
}) => {
  const person = await addPerson(node, { displayName: `Audited ${process.pid}` })
  await signIn(context, node)
  await page.goto(`${node.url}/audit`)
  await page.getByRole('textbox', { name: 'Target' }).fill(person.id)
  const row = page.getByRole('row', { name: /Person added/ })
  // What was there before the search goes.
  await expect(row).toHaveCount(1)
  await expectAccessible(page)
  await row.getByRole('button').click()
  const detail = page.locator('.pf-v6-c-drawer__panel')
  await expect(detail).toContainText('A new account was created.')
  await expect(detail).toContainText('person.added')
  await expectAccessible(page)
  await detail.getByRole('link', { name: person.id }).click()
  await expect(page).toHaveURL(`${node.url}/people?id=${person.id}`)
  await page.goBack()
  await expect(page.getByRole('textbox', { name: 'Target' })).toHaveValue(person.id)
  await expect(row).toHaveCount(1)
  await page.getByRole('button', { name: 'Close details' }).click()

  await page.getByRole('combobox', { name: 'Action' }).selectOption('device.')
  await expect(page.getByText('No results')).toBeVisible()
  await page.getByRole('button', { name: 'Clear filters' }).click()
  await page
    .getByRole('textbox', { name: 'Search the audit log' })
    .fill(`Person added Audited ${process.pid}`)
  await expect(page.getByRole('row', { name: /Facility created/ })).toBeHidden()
  await expect(row).toHaveCount(1)
  await page.getByRole('textbox', { name: 'Search the audit log' }).fill('Facility created')
  await expect(page.getByRole('row', { name: /Facility created/ })).toBeVisible()
  await expect(page.getByRole('row', { name: /File key/ })).toBeHidden()
  await page.getByRole('button', { name: 'People only' }).click()
  await expect(page.getByText('No results')).toBeVisible()
  await page.getByRole('button', { name: 'Clear filters' }).click()
  await page.getByRole('combobox', { name: 'Time' }).selectOption('hour')
  await expect(page.getByRole('row', { name: /Person added/ }).first()).toBeVisible()

  await page.getByRole('button', { name: 'Verify log' }).click()
  await expect(page.getByText('The audit log is complete and unaltered')).toBeVisible()
  await expect(page.getByText(/\d+ events in 1 segment file/)).toBeVisible()
  await expect(page.getByText(/\d+ signed checkpoints? match(es)? the log/)).toBeVisible()
  await expectAccessible(page)

  await page.getByRole('button', { name: 'Export…' }).click()
  const download = page.waitForEvent('download')
  await page.getByRole('dialog').getByRole('button', { name: 'Export' }).click()
  const file = await download
  expect(file.suggestedFilename()).toMatch(/^holdfast-audit-.*\.audit$/)
  const lines = (await readFile(await file.path(), 'utf8')).trimEnd().split('\n')
  const events = lines.map(
    (line) => JSON.parse(line.slice(line.indexOf('{'))) as { seq: number; action: string },
  )
  expect(events.map((event) => event.seq)).toEqual(events.map((_, index) => index + 1))
  expect(events.some((event) => event.action === 'person.added')).toBe(true)
})

test('what is new is signed, the checkpoint is kept, and an event is proved', async ({
  page,
  context,
  node,
}) => {
  await signIn(context, node)
  await page.goto(`${node.url}/audit`)
  await page.getByRole('button', { name: 'Checkpoint and tamper detection' }).click()
  await page.getByRole('button', { name: 'Sign new events now' }).click()
  const checkpoint = page.getByLabel('Latest signed checkpoint')
  await expect(checkpoint.getByText(/ signed$/)).toBeVisible()
  const checkpointDownload = page.waitForEvent('download')
  await page.getByRole('button', { name: 'Download checkpoint' }).click()
  const note = await readFile(await (await checkpointDownload).path(), 'utf8')
  expect(note).toMatch(/^holdfast\/[0-9a-f]{16}\/audit\n\d+\n/)
  const choosing = page.waitForEvent('filechooser')
  await page.getByRole('button', { name: 'Compare with a saved checkpoint…' }).click()
  await (await choosing).setFiles(await (await checkpointDownload).path())
  await expect(page.getByText('The log matches your saved checkpoint')).toBeVisible()
  await page
    .getByRole('row', { name: /Signed in/ })
    .first()
    .getByRole('button')
    .click()
  const detail = page.locator('.pf-v6-c-drawer__panel')
  const proofDownload = page.waitForEvent('download')
  await detail.getByRole('button', { name: 'Download inclusion proof' }).click()
  const proof = JSON.parse(await readFile(await (await proofDownload).path(), 'utf8')) as { event: string }
  expect(proof.event).toContain('auth.login')
})

test('the auditor has this page and no other of the node’s', async ({ page, context, node }) => {
  await signIn(context, node, await addPerson(node, { role: 'auditor', displayName: 'Ingrid Auditor' }))
  await page.goto(`${node.url}/audit`)
  await expect(page.getByRole('row', { name: /Signed in/ }).first()).toBeVisible()
  await page.getByRole('textbox', { name: 'Actor' }).fill('warden')
  await expect(page.getByRole('row', { name: /warden/ }).first()).toBeVisible()
  await expect(page.getByRole('link', { name: 'Messages' })).toHaveCount(0)
  await page.getByRole('textbox', { name: 'Actor' }).clear()
  await page.getByRole('textbox', { name: 'Target' }).fill('ingrid aud')
  await page
    .getByRole('row', { name: /Signed in.*Ingrid Auditor/ })
    .getByRole('button')
    .click()
  const detail = page.locator('.pf-v6-c-drawer__panel')
  await expect(detail).toContainText('Ingrid Auditor (p_')
  await expect(detail.getByRole('link')).toHaveCount(0)
  await page.goto(`${node.url}/messages`)
  await expect(page.getByText('You do not have access to this page')).toBeVisible()
})

test('a date that does not exist is refused, not ignored', async ({ page, context, node }) => {
  await signIn(context, node)
  await page.goto(`${node.url}/audit`)
  await page.getByRole('combobox', { name: 'Time' }).selectOption('custom')
  const from = page.getByLabel('From', { exact: true })
  await from.fill('2026-03-30T10:00')
  // The month is the first field; February has no 30th.
  await from.press('ArrowDown')
  await from.blur()
  const alert = page.getByText('The start of the range is incomplete or does not exist.')
  await expect(alert).toBeVisible()
  await from.fill('2020-02-28T10:00')
  await expect(alert).toBeHidden()
  await expect(page.getByRole('row').nth(1)).toBeVisible()
})

test('forwarding shows its status and error, and filtered events are exported as CSV', async ({
  page,
  context,
  node,
}) => {
  await signIn(context, node)
  await page.goto(`${node.url}/audit`)
  await page.getByRole('button', { name: 'Forwarding to a log server' }).click()
  await page.getByRole('button', { name: 'Set up forwarding' }).click()
  const dialog = page.getByRole('dialog')
  await dialog.getByRole('textbox', { name: 'Log server' }).fill('127.0.0.1')
  await dialog.getByLabel('Port').fill(String(await freePort()))
  await expectAccessible(page)
  await dialog.getByRole('button', { name: 'Save and test' }).click()
  await expect(page.getByRole('status').filter({ hasText: 'Connection test failed' })).toContainText(
    'refused the connection',
  )
  await expect(page.getByText('Audit forwarding has been failing since')).toBeVisible()
  await expect(page.getByLabel('Audit forwarding', { exact: true })).toContainText(/Backlog\d+ event/)
  await expectAccessible(page)
  await page.getByRole('button', { name: 'Stop forwarding' }).click()
  await dialog.getByRole('button', { name: 'Stop forwarding' }).click()
  await expect(page.getByText('Forwarding is off.')).toBeVisible()

  await page.getByRole('textbox', { name: 'Search the audit log' }).fill('audit.forwarding-')
  await expect(page.getByRole('row')).toHaveCount(3)
  await page.getByRole('button', { name: 'Export…' }).click()
  await dialog.getByRole('radio', { name: 'CSV' }).check()
  await expectAccessible(page)
  const download = page.waitForEvent('download')
  await dialog.getByRole('button', { name: 'Export' }).click()
  const records = (await readFile(await (await download).path(), 'utf8')).trimEnd().split('\r\n')
  expect(records.map((record) => record.split(',')[4])).toEqual([
    'action',
    'audit.forwarding-set',
    'audit.forwarding-removed',
  ])
})
