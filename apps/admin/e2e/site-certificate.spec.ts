import { execFileSync } from 'node:child_process'
import { mkdirSync, readFileSync } from 'node:fs'
import type { Page } from '@playwright/test'
import { SitePki } from '../../node/test/site-pki.ts'
import { addPerson, asOwner, signIn } from './calls.ts'
import type { Contexts } from './contexts.ts'
import { expect, expectAccessible, test } from './fixtures.ts'
import { formCluster } from './form-cluster.ts'
import { startNode } from './node.ts'
import { nextResult } from './queries.ts'
import { addChannel, message, openChannel } from './talk.ts'

const name = 'chat.site.test'
const slow = { timeout: 120_000 }

/** A managed device: it trusts the site's root, and not the facility's CA. */
function launchManaged(contexts: Contexts, pki: SitePki) {
  const database = pki.path('.pki/nssdb')
  mkdirSync(database, { recursive: true })
  execFileSync('certutil', ['-d', `sql:${database}`, '-N', '--empty-password'])
  execFileSync('certutil', [
    '-d',
    `sql:${database}`,
    '-A',
    '-n',
    'site',
    '-t',
    'C,,',
    '-i',
    pki.path('root.pem'),
  ])
  return contexts.launch({ trustedHome: pki.folder })
}

const press = (page: Page, label: string) => page.getByRole('button', { name: label, exact: true }).click()

test('an owner requests and imports a certificate, and a managed browser needs nothing installed', async ({
  page,
  contexts,
  guard,
}) => {
  using pki = new SitePki()
  await using node = await startNode()
  await signIn(page.context(), node)
  await page.goto(`${node.url}/settings?tab=certificates`)
  await press(page, 'Create request…')
  await page.getByRole('textbox', { name: 'Host names' }).fill(name)
  await press(page, 'Create request')
  const download = page.waitForEvent('download')
  await press(page, 'Download request')
  pki.sign('chat', readFileSync(await (await download).path(), 'utf8'), { days: 20 })

  await press(page, 'Import certificate…')
  const dialog = page.getByRole('dialog')
  await dialog.locator('input[type=file]').setInputFiles([pki.path('chat.pem'), pki.path('root.pem')])
  await press(page, 'Import certificate')
  await expect(dialog).toContainText('Provide the certificate of the issuer "issuing"')
  await expectAccessible(page)
  await dialog.getByLabel('PEM text').fill(pki.text('issuing.pem'))
  await press(page, 'Import certificate')
  await expect(page.getByText('Expires soon')).toBeVisible()

  await press(page, 'Use ACME…')
  await dialog.getByLabel('Directory URL').fill(`${node.url}/acme`)
  await press(page, 'Order certificate')
  await expect(page.getByRole('alert').filter({ hasText: 'The order failed' })).toContainText('unknown CA')

  guard.allowDomain(name)
  await using browser = await launchManaged(contexts, pki)
  const managed = await browser.newPage()
  await managed.goto(`https://${name}:${node.port}/trust`)
  await expect(managed.getByRole('heading', { name: 'Nothing to install' })).toBeVisible()

  using other = new SitePki()
  other.issue('chat', [name])
  await press(page, 'Import certificate…')
  await dialog.locator('input[type=file]').setInputFiles([other.path('chat.crt'), other.path('chat.key')])
  const confirmation = dialog.getByRole('checkbox', { name: 'Confirm the change' })
  await expect(confirmation).toBeHidden()
  await press(page, 'Import certificate')
  await expect(dialog).toContainText('its key cannot be matched')
  await confirmation.check()
  await press(page, 'Import certificate')
  await expect(dialog).toBeHidden()
  await expect(page.getByText('Expires soon')).toBeHidden()

  await press(page, 'Remove…')
  await press(page, 'Remove')
  await expect(page.getByText('No site certificate is installed.')).toBeVisible()
})

test('a managed browser fails over to another node’s site name', { tag: '@full' }, async ({
  contexts,
  guard,
}) => {
  test.setTimeout(600_000)
  using pki = new SitePki()
  await using first = await startNode({ inCluster: true })
  await using second = await startNode({ inCluster: true, isSetUp: false })
  await using third = await startNode({ inCluster: true, isSetUp: false })
  await formCluster(first, [second, third])
  pki.issue('chat', [name, `server-room-2.${name}`, `server-room-3.${name}`])
  await asOwner(first, (call) => call('certificate.import', { files: pki.upload('chat') }))
  const ana = await addPerson(first)
  const quay = await addChannel(first, { members: [ana.id] })

  guard.allowDomain(name)
  await using browser = await launchManaged(contexts, pki)
  const page = await browser.newPage()
  const url = `https://${name}:${first.port}`
  await page.goto(`${url}/login`)
  await page.getByLabel('Login name').fill(ana.name)
  await page.getByLabel('Password', { exact: true }).fill(ana.password)
  const issued = nextResult(page, 'auth.failover')
  await press(page, 'Sign in')
  await issued
  await openChannel(page, { ...first, url }, quay)
  first.signal('SIGKILL')
  const post = { channel: quay.id, id: 'berth', text: 'Berth 4 is clear' }
  await expect(() => asOwner(second, (call) => call('messages.post', post))).toPass(slow)
  await expect(message(page, post.text)).toBeVisible(slow)
})
