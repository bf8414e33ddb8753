import { addPerson, asOwner, mutate, signIn } from './calls.ts'
import { expect, expectAccessible, test } from './fixtures.ts'
import { addChannel } from './talk.ts'

test('an owner adds a program, which posts with its token, gets another one, and is revoked', async ({
  page,
  context,
  node,
}) => {
  await asOwner(node, (call) => call('channels.create', { name: 'pump-alarms', kind: 'group' }))
  await signIn(context, node)
  await page.goto(`${node.url}/equipment`)
  await page.getByRole('button', { name: 'Add a program' }).click()
  const dialog = page.getByRole('dialog', { name: 'Add a program' })
  await dialog.getByRole('button', { name: 'Create token' }).click()
  await expect(dialog.getByText('Choose at least one channel')).toBeVisible()
  await dialog.getByRole('textbox', { name: 'Name', exact: true }).fill('pump-station')
  await dialog.getByLabel('Display name').fill('Pump station')
  await dialog.getByLabel('pump-alarms').check()
  await dialog.getByLabel('Allowed addresses').fill('everywhere')
  await dialog.getByRole('button', { name: 'Create token' }).click()
  await expect(dialog.getByText(/address, or a network/)).toBeVisible()
  await dialog.getByLabel('Allowed addresses').fill('127.0.0.0/8, ::1')
  await expectAccessible(page)
  await dialog.getByRole('button', { name: 'Create token' }).click()

  const made = page.getByRole('dialog', { name: /^Token for pump-station/ })
  const command = await made.getByText(/^curl/).textContent()
  await expectAccessible(page)
  const [url = ''] = /https:\S+/.exec(command ?? '') ?? []
  const posted = await context.request.post(url, {
    data: 'Pump 3 is hot',
    headers: { 'content-type': 'text/plain' },
  })
  expect(await posted.json()).toMatchObject({ seq: expect.any(Number) })
  // It cannot be shown again, so no key closes it too early.
  await page.keyboard.press('Escape')
  await made.getByRole('button', { name: 'I have copied the token' }).click()

  const row = page.getByRole('grid', { name: 'Sources' }).getByRole('row', { name: /Pump station/ })
  await expect(row).toContainText('pump-alarms')
  await row.getByRole('link').click()
  await page.getByRole('tab', { name: 'Settings' }).click()
  await page.getByRole('button', { name: 'New token…' }).click()
  const again = page.getByRole('dialog', { name: 'New token for pump-station' })
  await again.getByLabel('Previous token expires').selectOption('Immediately (it may be compromised)')
  await again.getByRole('button', { name: 'Create token' }).click()
  await made.getByRole('button', { name: 'I have copied the token' }).click()
  expect((await context.request.post(url, { data: 'late' })).status()).toBe(401)

  await page.getByRole('button', { name: 'Revoke…' }).click()
  await page.getByRole('dialog').getByRole('button', { name: 'Revoke' }).click()
  await expect(page.getByText('No token')).toBeVisible()

  await page.getByRole('button', { name: 'Suspend…' }).click()
  await page.getByRole('dialog').getByRole('button', { name: 'Suspend' }).click()
  await expect(page.getByRole('button', { name: 'Resume' })).toBeVisible()
  await page.getByRole('link', { name: 'All sources' }).click()
  await expect(row).toContainText('Suspended')
})

test('an owner adds an outgoing webhook with a CA, and removes the CA', async ({ page, context, node }) => {
  await asOwner(node, (call) => call('channels.create', { name: 'to-page', kind: 'group' }))
  await signIn(context, node)
  const ca = await (await context.request.get(`${node.url}/ca.pem`)).text()
  await page.goto(`${node.url}/equipment`)
  await page.getByRole('button', { name: 'Add an outgoing webhook' }).click()
  const dialog = page.getByRole('dialog', { name: 'Add an outgoing webhook' })
  await dialog.getByRole('textbox', { name: 'Name' }).fill('pager')
  await dialog.getByRole('textbox', { name: 'URL' }).fill(`${node.url}/pager`)
  await dialog.getByLabel('to-page').check()
  await dialog.getByLabel('CA certificate').fill(ca.slice(0, 200))
  await dialog.getByRole('button', { name: 'Add', exact: true }).click()
  await expect(dialog.getByText('Certificate 1 is damaged or incomplete')).toBeVisible()
  await dialog.getByLabel('CA certificate').fill(ca)
  await expectAccessible(page)
  await dialog.getByRole('button', { name: 'Add', exact: true }).click()
  await page.getByRole('button', { name: 'I have copied the token' }).click()

  await page
    .getByRole('row', { name: /Outgoing webhook/ })
    .getByRole('link')
    .click()
  const field = page.getByRole('dialog', { name: 'Trusted CA for pager' }).getByLabel('CA certificate')
  for (const shown of [/BEGIN CERTIFICATE/, '']) {
    await page.getByRole('button', { name: 'Change: Trusted CA' }).click()
    await expect(field).toHaveValue(shown)
    await field.clear()
    await page.getByRole('dialog').getByRole('button', { name: 'Save' }).click()
    await expect(field).toBeHidden()
  }
})

test('an owner connects a webhook, and teaches it a rule from one of its inputs', async ({
  page,
  context,
  node,
}) => {
  const channel = await addChannel(node, { members: [] })
  await signIn(context, node)
  await page.goto(`${node.url}/equipment`)
  const dialog = page.getByRole('dialog')
  const press = (name: string) => dialog.getByRole('button', { name, exact: true }).click()
  await page.getByRole('button', { name: 'Connect equipment' }).click()
  await dialog.getByRole('radio', { name: /^Webhook/ }).check()
  await press('Continue')
  await dialog.getByRole('textbox', { name: 'Name' }).fill('Cold store')
  await dialog.getByLabel('Channel').selectOption(channel.name)
  await dialog.getByLabel('Preset').selectOption('Uptime Kuma')
  await press('Connect')
  const url = (await dialog.getByText(/^https:\S+$/).textContent()) ?? ''
  expect(url).not.toContain('ack=')
  const post = (data: string) =>
    context.request.post(url, { data, headers: { 'content-type': 'text/plain' } })
  const texts = ['Door is open', 'Self-test of fan passed', 'Self-test 101 passed', 'Self-test 102 passed']
  for (const text of texts) await post(text)
  await press('Done')

  const inputs = page.getByRole('grid', { name: 'Recent inputs' }).getByRole('row')
  await expect(inputs.filter({ hasText: 'Door' })).toContainText('AlarmAlarm rule')
  await expect(page.getByRole('button', { name: 'Remove Uptime Kuma' })).toBeVisible()
  await inputs.filter({ hasText: '102' }).getByRole('button', { name: 'Create rule' }).click()
  await dialog.getByLabel('Alarm key').fill('{test')
  await press('Save rule')
  await expect(dialog).toContainText('Braces must enclose the name of a field')
  await dialog.getByRole('radio', { name: 'Ignore' }).check()
  const preview = dialog.getByRole('region', { name: 'Effect on examples and recent inputs' })
  await expect(dialog.getByLabel('Words in the text')).toHaveValue('Self-test 102 passed')
  await expect(dialog.getByLabel('Highest severity')).toHaveValue('normal')
  await expect(preview.getByRole('listitem')).toHaveText([/102.*Ignored/, /101.*Alarm.*New wording/])
  await expect(dialog).not.toContainText('wider than its example')
  await dialog.getByLabel('Words in the text').fill('Self-test\npassed')
  await expect(dialog).toContainText('It applies to other numbers too, as in “Self-test 103 passed”.')
  await expect(preview.getByRole('listitem')).toHaveText([
    /102.*Ignored/,
    /101.*Ignored/,
    /fan.*Alarm.*New wording/,
  ])
  await expectAccessible(page)
  await press('Save rule')
  const rules = page.getByRole('list', { name: 'Rules' })
  await expect(rules).toContainText('Ignore the input if the text contains “Self-test” and “passed”')
  await post('Self-test 103 passed')
  await expect(inputs.filter({ hasText: 'Self-test 103' })).toContainText('IgnoredRule 1')
  await expectAccessible(page)
  const openTab = (name: string) => page.getByRole('tab', { name }).click()

  await test.step('a pasted text shows its result, and is kept as an example', async () => {
    await openTab('Examples')
    await page.getByRole('textbox', { name: 'Text' }).fill('Self-test 7 not passed')
    await expect(page.getByRole('status', { name: 'Result' })).toContainText(/^AlarmAlarm rule.*New wording/)
    await page.getByRole('button', { name: 'Keep as example' }).click()
    await expect(page.getByRole('grid', { name: 'Examples' }).getByRole('row')).toHaveText([
      /Text/,
      /102 passed.*Ignored/,
      /not passed.*Alarm/,
    ])
    await expectAccessible(page)
  })

  await test.step('a wording is confirmed at its input, withdrawn, and confirmed in the review', async () => {
    await openTab('Rules')
    const fan = inputs.filter({ hasText: 'fan' })
    await fan.getByRole('button', { name: 'Confirm' }).click()
    await expect(fan).toContainText('Would now be: Ignored (Rule 1)')
    await openTab('Wordings')
    const row = page.getByRole('row', { name: /fan/ })
    await row.getByRole('button', { name: 'Withdraw' }).click()
    await expect(row).toBeHidden()
    await page.getByRole('link', { name: 'All sources' }).click()
    await expect(page.getByText('1 recent wording is not confirmed')).toBeVisible()
    await page.getByRole('link', { name: 'Review wordings' }).first().click()
    await expect(row.getByRole('checkbox')).not.toBeChecked()
    await row.getByRole('checkbox').check()
    await expectAccessible(page)
    await page.getByRole('button', { name: 'Confirm' }).click()
    await press('Confirm')
    await press('Done')
    await expect(page.getByText('Nothing to review')).toBeVisible()
  })

  await test.step('a wording is confirmed at its alarm', async () => {
    await post('Self-test of pump 1 passed')
    await page.goto(`${node.url}/messages?view=alarms`)
    await expect(page.getByRole('button', { name: 'Confirm wording' })).toBeVisible()
    await page.goto(`${node.url}/messages?id=${channel.id}`)
    await expect(page.getByText('New wording: a rule matches this text only in part.').first()).toBeVisible()
    const confirm = page.getByRole('button', { name: 'Confirm wording' })
    await expect(confirm).toHaveAccessibleDescription(/“Self-test” and “passed”.*rule 1 ignores this text/)
    const timeline = page.getByRole('button', { name: 'Timeline' }).last()
    await expect(confirm).toHaveCSS('color', await timeline.evaluate((each) => getComputedStyle(each).color))
    await confirm.click()
    await expect(page.getByText('The wording is confirmed')).toBeVisible()
    await post('Self-test of pump 2 passed')
    await page.goto(`${node.url}/equipment?id=cold-store`)
    await expect(inputs.filter({ hasText: 'pump 2' })).toContainText('IgnoredRule 1')
  })

  await rules.getByRole('button', { name: 'Actions' }).click()
  await page.getByRole('menuitem', { name: 'Remove…' }).click()
  await expect(preview).toContainText('1 example changes its result.6 inputs change their outcomes.')
  await press('Remove')
  await expect(page.getByText('This source has no rules of its own.')).toBeVisible()
  await expect(inputs.filter({ hasText: 'Self-test 103' })).toContainText('IgnoredWould now be: Alarm')
  // Its open alarms would cover the owner's screen in the later tests.
  await asOwner(node, (call) => call('channels.archive', { id: channel.id }))

  await test.step('the proposed rules for a fault and its all-clear become a pair', async () => {
    await post('Pump 11 tripped')
    await post('Pump 11 running')
    await page.goto(`${node.url}/equipment`)
    await page.getByRole('link', { name: 'Cold store' }).click()
    await inputs.filter({ hasText: 'tripped' }).getByRole('button', { name: 'Create rule' }).click()
    await press('Save rule')
    await expect(rules).toContainText('Pump 11 tripped')
    await inputs.filter({ hasText: 'running' }).getByRole('button', { name: 'Create rule' }).click()
    await dialog.getByRole('radio', { name: 'Clear' }).check()
    await press('Save rule')
    await expect(dialog).toContainText('Choose the fault that this all-clear ends')
    await dialog.getByLabel('Fault that it ends').selectOption('1. Pump 11 tripped')
    await expect(preview.getByRole('listitem').filter({ hasText: 'running' }).first()).toContainText(
      'Fault: Pump 11 tripped',
    )
    await expect(dialog).toContainText('Rule 1 becomes:Ring if the text contains “tripped” and “Pump”')
    await expect(preview.getByRole('listitem').filter({ hasText: 'Example' })).toContainText(
      'Fault: Pump 11 tripped (previously: No alarm key)',
    )
    await page.setViewportSize({ width: 390, height: 844 })
    await dialog.locator('.pf-v6-c-modal-box__body').evaluate((body) => body.scrollTo(0, body.scrollHeight))
    await expect(preview.getByRole('listitem').last()).toBeInViewport({ ratio: 1 })
    await press('Save rule')
    await expect(rules.getByRole('listitem').filter({ hasText: '{before} tripped' })).toHaveCount(2)
  })
})

test('a security officer exports a channel as a table', async ({ page, context, node }) => {
  await signIn(context, node, await addPerson(node, { role: 'security' }))
  const channel = { name: 'to-export', kind: 'group' }
  const { id } = await mutate<{ id: string }>(context.request, node, 'channels.create', channel)
  await mutate(context.request, node, 'messages.post', { channel: id, text: 'Gate 4 is open' })
  await page.goto(`${node.url}/channels`)
  await page
    .getByRole('grid', { name: 'Channels' })
    .getByRole('row', { name: /to-export/ })
    .getByRole('button', { name: /Kebab|Actions/ })
    .click()
  await page.getByRole('menuitem', { name: 'Export…' }).click()
  const downloading = page.waitForEvent('download')
  await page.getByRole('dialog').getByRole('button', { name: 'Export' }).click()
  const file = await downloading
  expect(file.suggestedFilename()).toBe('to-export.csv')
  const text = await (await file.createReadStream()).toArray()
  expect(Buffer.concat(text).toString()).toContain('Gate 4 is open')
  expect(Buffer.concat(text).toString()).toMatch(/^\ufeffseq,/)
})

test('an owner sets the last rules of a device, and removes its alarm rule', async ({
  page,
  context,
  node,
}) => {
  await asOwner(node, async (call) => {
    const { id } = await call<{ id: string }>('channels.create', { name: 'power', kind: 'group' })
    await call('tokens.create', {
      name: 'ruled-ups',
      channels: [id],
      can: ['post', 'device'],
      networks: ['127.0.0.9'],
    })
    await call('equipment.setRules', {
      source: 'ruled-ups',
      examples: [{ text: 'On battery', severity: 'low' }],
    })
  })
  await signIn(context, node)
  await page.goto(`${node.url}/equipment?id=ruled-ups`)
  const dialog = page.getByRole('dialog')
  const save = () => dialog.getByRole('button', { name: 'Save' }).click()
  const isLog = page.getByRole('checkbox', { name: 'Ignore syslog below warning' })
  await expect(isLog).toBeChecked()
  await page.getByRole('button', { name: 'Edit alarm rule' }).click()
  await dialog.getByLabel('Acknowledgement deadline').fill('0')
  await save()
  await expect(dialog.getByText('Enter a duration from')).toBeVisible()
  await dialog.getByLabel('Acknowledgement deadline').fill('10')
  await dialog.getByLabel('Acknowledgement from').selectOption('One answer from each duty role')
  await expect(dialog.getByRole('listitem')).toHaveText(/On battery.*Alarm \(previously: Ignored\)/)
  await expectAccessible(page)
  await save()
  await expect(page.getByText('One person from each duty role must acknowledge within 10 min.')).toBeVisible()

  await expect(isLog).not.toBeChecked()
  await isLog.click()
  await expect(dialog.getByRole('listitem')).toHaveText(/On battery.*Ignored \(previously: Alarm\)/)
  await save()
  await expect(isLog).toBeChecked()

  await page.getByRole('button', { name: 'Edit alarm rule' }).click()
  await expect(dialog.getByLabel('Priority')).toHaveValue('sender')
  await dialog.getByLabel('Acknowledgement deadline').fill('')
  await save()
  await expect(page.getByText('Other input is only posted')).toBeVisible()
})

test('a leaver’s program keeps its token only if the new owner vouches for it', async ({
  page,
  context,
  node,
}) => {
  const officer = await addPerson(node, { role: 'security' })
  const name = `wall-${process.pid}`
  await asOwner(node, (call) => call('channels.create', { name: `${name}-news`, kind: 'open' }))
  await signIn(context, node, officer)
  await mutate(context.request, node, 'tokens.create', { name, channels: [`${name}-news`], can: ['read'] })
  await asOwner(node, (call) => call('people.suspend', { id: officer.id }))
  await signIn(context, node)
  await page.goto(`${node.url}/alerts?tab=ownership`)
  const row = page.getByRole('row', { name })
  await row.getByRole('button', { name: 'Take over' }).click()
  const dialog = page.getByRole('dialog', { name: `Take over ${name}?` })
  await dialog.getByRole('button', { name: 'Take over' }).click()
  await expect(dialog.getByRole('alert')).toContainText('token')
  await expectAccessible(page)
  await dialog.getByRole('checkbox', { name: 'The previous owner has no copy of the token' }).check()
  await dialog.getByRole('button', { name: 'Take over' }).click()
  await expect(dialog).toBeHidden()
  await expect(row.getByRole('button', { name: 'Take over' })).toBeHidden()
})
