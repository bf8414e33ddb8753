import type { Page } from '@playwright/test'
import { startSlapd } from '../../node/test/identity/slapd.ts'
import { directoryUsers } from '../../node/test/identity/test-directory.ts'
import { asOwner, signIn } from './calls.ts'
import { expect, expectAccessible, test } from './fixtures.ts'
import { startNode } from './node.ts'

const { kari } = directoryUsers
const localPassword = 'copper basin violet ladder'
const auditor = { name: 'ada', password: localPassword }

const button = (page: Page, name: string) => page.getByRole('button', { name, exact: true })

test('a directory is set up, linked, synced and removed', async ({ page, context }) => {
  test.slow()
  await using node = await startNode()
  await using slapd = await startSlapd({ crew: 4 })
  const { config } = slapd
  await asOwner(node, async (call) => {
    await call('groups.create', { name: 'bridge' })
    await call('people.add', { ...auditor, role: 'auditor' })
    for (const name of ['kari', 'crew0000', 'crew0001', 'deckhand'])
      await call('people.add', { name, displayName: `Local ${name}`, password: localPassword })
  })
  await signIn(context, node)
  await page.goto(`${node.url}/settings?tab=directory`)
  const dialog = page.getByRole('dialog')
  const sync = page.getByRole('region', { name: 'Sync' })
  const field = (name: string) => page.getByRole('textbox', { name, exact: true })
  const step = (title: string) =>
    page
      .getByRole('list', { name: 'Test steps' })
      .getByRole('listitem')
      .filter({ has: page.getByText(title, { exact: true }) })

  await test.step('the connection test names the step that fails', async () => {
    await button(page, 'Test connection').click()
    await expect(page.getByText('Enter at least one server URL.')).toBeVisible()
    await page.getByRole('radio', { name: /OpenLDAP/ }).check()
    await field('Server URLs').fill(config.urls.join(' '))
    await field('Bind DN').fill(config.bindDn)
    await field('Bind password').fill('mistyped')
    await field('User base DN').fill(config.userBase)
    await field('Group base DN').fill(config.groupBase ?? '')
    await button(page, 'Test connection').click()
    await expect(step('TLS').getByRole('img')).toHaveAccessibleName('Failed')
    await expect(step('Bind').getByRole('img')).toHaveAccessibleName('Skipped')

    await page.locator('input[type=file]').setInputFiles(slapd.caFile)
    await expect(field('CA certificate')).toHaveValue(/BEGIN CERTIFICATE/)
    await button(page, 'Test connection').click()
    await expect(step('Bind').getByRole('img')).toHaveAccessibleName('Failed')

    await field('Bind password').fill(slapd.bindPassword)
    await field('Login name to look up (optional)').fill(kari.name)
    await page.keyboard.press('Enter')
    await expect(page.getByText('Connection test passed')).toBeVisible()
    await expect(step('User lookup')).toContainText(kari.displayName)
  })

  await test.step('a nested group is found, mapped and previewed before saving', async () => {
    await button(page, 'Add mapping').click()
    const mapping = page.getByRole('group', { name: 'Mapping 1' })
    await page.keyboard.type('offi')
    await expect(page.getByRole('option', { name: /officers/ })).toBeVisible()
    await page.getByRole('option', { name: /officers/ }).click()
    await mapping.getByRole('combobox', { name: 'Holdfast group' }).selectOption({ label: 'bridge' })
    await mapping.getByRole('combobox', { name: 'Role' }).selectOption('operator')
    await page.getByRole('checkbox', { name: 'Create accounts during the sync' }).check()
    await page.getByRole('textbox', { name: 'Sync interval' }).fill('0')
    await expectAccessible(page)

    await button(page, 'Preview changes…').click()
    await expect(dialog.getByRole('row', { name: /officers/ })).toContainText('2')
    await expect(dialog.getByRole('row', { name: /Berg, Åse/ })).toContainText('Joins bridge')
    await expect(dialog.getByRole('row', { name: /Kari Nordmann/ })).toContainText('Skip')
    await button(page, 'Done').click()

    await button(page, 'Save and turn on').click()
    await expect(sync).toContainText('Never')
    await expect(field('Bind password')).toHaveValue('')
  })

  await test.step('the stored bind password is not sent to another account', async () => {
    await field('Bind DN').fill('cn=other,dc=hall,dc=internal')
    await button(page, 'Save').click()
    await expect(page.getByText('Enter the bind password again')).toBeVisible()
    await button(page, 'Discard changes').click()
  })

  await test.step('matching accounts are linked, except a cleared one', async () => {
    await button(page, 'Link accounts…').click()
    await dialog.getByRole('checkbox', { name: /crew0001/ }).uncheck()
    await button(page, 'Link 2 accounts').click()
    await expect(dialog).toBeHidden()
    await button(page, 'Sync now').click()
    await expect(dialog.getByRole('row', { name: /Kari Nordmann/ })).toContainText('from Member to Operator')
    await expect(dialog.getByRole('row', { name: /crew0001/ })).toContainText('Skip')
    await button(page, 'Done').click()
  })

  await test.step('the accounts are reconnected after a rebuild', async () => {
    await slapd.rebuild()
    await button(page, 'Sync now').click()
    await expect(dialog).toContainText('The directory has new IDs for 5 accounts')
    await dialog.getByRole('button', { name: 'Reconnect accounts…' }).click()
    await expect(dialog.getByRole('checkbox', { name: /Kari Nordmann/ })).toBeChecked()
    await expectAccessible(page)
    await button(page, 'Reconnect 5 accounts').click()
    await button(page, 'Done').click()
    await expect(sync).not.toContainText('confirmation')
  })

  await test.step('a sync that would empty a group asks first', async () => {
    await slapd.setGroup('watch', [])
    await button(page, 'Sync now').click()
    await expect(dialog).toContainText('It would remove all directory accounts from these groups: bridge.')
    await button(page, 'Apply these changes').click()
    await expect(page.getByRole('heading', { name: 'Sync finished' })).toBeVisible()
    await button(page, 'Done').click()
  })

  await test.step('a held sync suspends only the reviewed accounts', async () => {
    await slapd.removeUser('crew0002', 'crew0003')
    await button(page, 'Sync now').click()
    await expect(dialog).toContainText('It would suspend 2 of 5 directory accounts')
    await slapd.setDisabled('crew0000', true)
    await button(page, 'Suspend 2 accounts').click()
    await expect(dialog).toContainText('Nothing was applied')
    await expect(dialog.getByRole('row', { name: /crew0000/ })).toContainText('Disabled in the directory')
    await expectAccessible(page)
    await button(page, 'Cancel').click()
    await expect(sync).toContainText('The sync needs an owner’s confirmation')
    await button(page, 'Review sync…').click()
    await button(page, 'Suspend 3 accounts').click()
    await button(page, 'Done').click()
    await expect(sync).toContainText('3 suspensions')
    await expect(sync).not.toContainText('confirmation')
  })

  await test.step('People shows the source, and links and unlinks an account', async () => {
    await page.getByRole('link', { name: 'People & groups' }).click()
    await expect(page.getByRole('row', { name: /Kari Nordmann/ })).toContainText('Directory')
    await button(page, 'Local deckhand').click()
    await button(page, 'Link…').click()
    await button(page, 'Look up').click()
    await expect(dialog).toContainText('The directory has no user deckhand.')
    await field('Login name in the directory').fill('crew0001')
    await button(page, 'Look up').click()
    await expect(dialog.getByLabel('Directory user')).toContainText('crew0001')
    await button(page, 'Link account').click()
    await expect(page.getByText('Directory: crew0001')).toBeVisible()
    await expect(button(page, 'Set password…')).toBeHidden()
    await button(page, 'Unlink…').click()
    await button(page, 'Unlink').click()
    await expect(button(page, 'Set password…')).toBeVisible()
  })

  await test.step('a directory user has no password form, and confirms with the directory password', async () => {
    await signIn(context, node, kari)
    await page.goto(`${node.url}/account`)
    await expect(page.getByText('You sign in with your directory password.')).toBeVisible()
    await expect(button(page, 'Change password')).toBeHidden()
    await field('Your password').fill(kari.password)
    await button(page, 'Create new recovery codes').click()
    await expect(page.getByText('These codes are shown only once')).toBeVisible()
  })

  await test.step('an auditor reads the settings and has no actions', async () => {
    await signIn(context, node, auditor)
    await page.goto(`${node.url}/settings?tab=directory`)
    await expect(sync).toContainText('3 suspensions')
    await expect(field('Bind DN')).toHaveValue(config.bindDn)
    await expect(field('Bind DN')).toBeDisabled()
    await expect(page.getByRole('row', { name: /officers/ })).toContainText('Operator')
    await expect(page.getByRole('button', { name: /Sync now|Test connection|Remove directory/ })).toHaveCount(
      0,
    )
  })

  await test.step('an outage is reported, and the directory is removed', async () => {
    await signIn(context, node)
    await page.goto(`${node.url}/settings?tab=directory`)
    await slapd.stop()
    await button(page, 'Sync now').click()
    await expect(sync).toContainText('The sync has been failing')
    await button(page, 'Remove directory…').click()
    await expect(dialog).toContainText('2 accounts can no longer sign in')
    await button(page, 'Remove directory').click()
    await expect(sync).toBeHidden()
    await expect(field('Server URLs')).toHaveValue('')
  })
})
