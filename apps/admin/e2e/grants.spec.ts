import type { Page } from '@playwright/test'
import { addPerson, signIn } from './calls.ts'
import { expect, expectAccessible, test } from './fixtures.ts'
import { owner } from './node.ts'

/** Answers the next such call as a node does when the last proof of the person is too long ago. */
async function askAgain(page: Page, path: string): Promise<void> {
  const data = { code: 'FORBIDDEN', httpStatus: 403, path, holdfast: 'proof-needed', retryAfterMs: null }
  await page.route(
    `**/trpc/${path}*`,
    (route) => route.fulfill({ status: 403, json: { error: { message: 'Once more.', code: -32003, data } } }),
    { times: 1 },
  )
}

test('an owner shows the password again, makes a grant for a script, and revokes it', {
  tag: '@cold',
}, async ({ page, context, node }) => {
  const { name } = await addPerson(node)
  await signIn(context, node)
  await page.goto(`${node.url}/settings?tab=grants`)
  await expectAccessible(page)
  await page.getByRole('button', { name: 'Create script approval' }).click()
  const dialog = page.getByRole('dialog', { name: 'Create script approval' })
  await dialog.getByLabel('Allowed operation').selectOption('Assign a role to a person')
  await dialog.getByRole('button', { name: 'Create code' }).click()
  await expect(dialog.getByText('Choose a person')).toBeVisible()
  await dialog.getByRole('combobox', { name: 'Person' }).fill(name)
  await page.getByRole('option', { name: new RegExp(name) }).click()
  await dialog.getByLabel('Role').selectOption('Auditor')
  await dialog.getByLabel('Usage limit').fill('3')

  await askAgain(page, 'grants.create')
  await dialog.getByRole('button', { name: 'Create code' }).click()
  const proof = page.getByRole('dialog', { name: 'Re-authenticate' })
  await proof.getByLabel('Your password', { exact: true }).fill('not this one')
  await proof.getByRole('button', { name: 'Continue' }).click()
  await expect(proof.getByText('The password is incorrect.')).toBeVisible()
  await expectAccessible(page)
  await proof.getByLabel('Your password', { exact: true }).fill(owner.password)
  await proof.getByRole('button', { name: 'Continue' }).click()

  const made = page.getByRole('dialog', { name: `Give ${name} the role Auditor` })
  await expect(made.getByText(/^HFG1-/)).toBeVisible()
  await expectAccessible(page)
  await page.keyboard.press('Escape')
  await made.getByRole('button', { name: 'I have copied the code' }).click()
  const row = page
    .getByRole('grid', { name: 'Script approvals' })
    .getByRole('row', { name: new RegExp(name) })
  await expect(row).toContainText('0 of 3')
  await row.getByRole('button').click()
  await page.getByRole('menuitem', { name: 'Revoke…' }).click()
  await page.getByRole('dialog').getByRole('button', { name: 'Revoke' }).click()
  await expect(row).toHaveCount(0)
})

test('an owner creates grants for settings, staff and retention @full', async ({ page, context, node }) => {
  await signIn(context, node)
  await page.goto(`${node.url}/settings?tab=grants`)
  const dialog = page.getByRole('dialog', { name: 'Create script approval' })
  const submit = () => dialog.getByRole('button', { name: 'Create code' }).click()
  const open = async (purpose: string) => {
    await page.getByRole('button', { name: 'Create script approval' }).click()
    await dialog.getByLabel('Allowed operation').selectOption(purpose)
  }
  const expectCode = async (title: string, command: RegExp) => {
    await expectAccessible(page)
    await submit()
    const made = page.getByRole('dialog', { name: title })
    await expect(made.getByText(command)).toBeVisible()
    await made.getByRole('button', { name: 'I have copied the code' }).click()
    await expect(page.getByRole('grid', { name: 'Script approvals' }).getByText(title)).toBeVisible()
  }

  await open('Change settings')
  await submit()
  await expect(dialog.getByText('Choose at least one setting')).toBeVisible()
  await dialog.getByLabel('sessionDays').check()
  await expectCode('Change settings: sessionDays', /^holdfast settings set/)

  await open('Add people and change roles')
  await expect(dialog.getByRole('checkbox', { name: 'Owner' })).toHaveCount(0)
  await dialog.getByRole('checkbox', { name: 'Operator' }).check()
  await expectCode('Add people and change roles: Operator, Member', /^holdfast person set-role/)

  await open('Set channel retention')
  await dialog.getByLabel('Minimum retention').fill('90')
  await expectCode('Set the retention of any channel to at least 90 days', /^holdfast channel set/)
})
