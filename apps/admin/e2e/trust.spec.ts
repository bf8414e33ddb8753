import { execFileSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { createServer } from 'node:https'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { signIn } from './calls.ts'
import { expect, expectAccessible, test } from './fixtures.ts'
import { startNode } from './node.ts'

test('people learn without signing in how their system trusts the facility', async ({ page, node }) => {
  await page.goto(`${node.url}/login`)
  await page.getByRole('link', { name: 'Seeing a certificate warning?' }).click()
  await expect(page.getByRole('heading', { name: 'Trust North Harbour' })).toBeVisible()
  await expect(page.getByText(node.caFingerprint)).toBeVisible()
  await expect(page.getByRole('img', { name: 'The address of this page' })).toBeVisible()
  await expect(page.getByRole('link', { name: 'https://trust.north-harbour.internal' })).toBeVisible()
  await expectAccessible(page)

  const system = page.getByRole('combobox', { name: 'System' })
  for (const [name, file] of [
    ['Windows', 'holdfast-ca.crt'],
    ['iPhone, iPad', 'holdfast-ca.mobileconfig'],
    ['Firefox', 'holdfast-ca.pem'],
  ] as const) {
    await system.selectOption(name)
    const downloading = page.waitForEvent('download')
    await page.getByRole('link', { name: `Download ${file}` }).click()
    expect((await downloading).suggestedFilename()).toBe(file)
  }
})

test('a browser that trusts the CA takes it for the facility, and for no other site', async ({
  node,
  contexts,
  guard,
}) => {
  const home = mkdtempSync(join(tmpdir(), 'holdfast-browser-'))
  const run = (program: string, ...args: string[]) =>
    execFileSync(program, args, { cwd: home, stdio: 'pipe' })
  const trusted = join(home, '.pki/nssdb')
  mkdirSync(trusted, { recursive: true })
  // With the key, as somebody has it who stole the node.
  const ca = join(node.dataDir, 'secrets/ca.pem')
  run('certutil', '-N', '--empty-password', '-d', `sql:${trusted}`)
  run('certutil', '-A', '-d', `sql:${trusted}`, '-n', 'facility', '-t', 'C,,', '-i', ca)
  for (const domain of ['north-harbour.internal', 'bank.test']) guard.allowDomain(domain)
  const context = await contexts.launch({ trustedHome: home })
  /** Opens a site whose certificate was made with the stolen key. */
  const visit = async (host: string) => {
    run(
      'openssl',
      ...['req', '-x509', '-CA', ca, '-CAkey', ca, '-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256'],
      ...['-nodes', '-days', '90', '-subj', '/CN=site', '-addext', `subjectAltName=DNS:${host}`],
      ...['-keyout', 'site.key', '-out', 'site.pem'],
    )
    const [key, cert] = ['site.key', 'site.pem'].map((name) => readFileSync(join(home, name)))
    const site = createServer({ key, cert }, (_request, response) => response.end('taken'))
    await new Promise<void>((done) => site.listen(0, '127.0.0.1', done))
    const page = await context.newPage()
    const { port } = site.address() as AddressInfo
    const answer = await page.goto(`https://${host}:${port}/`).then(
      (response) => response?.text(),
      (error: Error) => /net::\w+/.exec(error.message)?.[0],
    )
    await page.close()
    site.close()
    return answer
  }
  try {
    const page = await context.newPage()
    for (const host of ['localhost', 'server-room-1.north-harbour.internal', 'north-harbour.internal']) {
      const answer = await page.goto(`https://${host}:${node.port}/healthz`)
      expect(await answer?.text()).toBe('ok\n')
    }
    expect(await visit('other.north-harbour.internal')).toBe('taken')
    expect(await visit('bank.test')).toBe('net::ERR_CERT_INVALID')
  } finally {
    await context.close()
    rmSync(home, { recursive: true, force: true })
  }
})

test('an owner replaces the CA, and sees whose browser has not shown yet that it trusts the new one', async ({
  page,
  context,
  guard,
}) => {
  await using node = await startNode()
  guard.allowDomain('harbour.internal')
  await signIn(context, node)
  await page.goto(`${node.url}/settings?tab=certificates`)
  await page.getByRole('button', { name: 'Replace the CA…' }).click()
  await expect(page.getByRole('textbox', { name: 'Domain' })).toHaveValue('north-harbour.internal')
  await page.getByRole('textbox', { name: 'Domain' }).fill('harbour')
  await page.getByRole('button', { name: 'Replace CA' }).click()
  await expect(page.getByText('Must be a domain such as kaldvik.internal.')).toBeVisible()
  await page.getByRole('textbox', { name: 'Domain' }).fill('harbour.internal')
  await expectAccessible(page)
  await page.getByRole('button', { name: 'Replace CA' }).click()
  const rows = page.getByRole('grid', { name: 'Clients that still need the previous CA' }).locator('tbody tr')
  await expect(rows).toHaveText([/Wanda Warden/])
  await expectAccessible(page)

  await page.reload()
  await page.getByRole('link', { name: 'Show instructions' }).click()
  const check = page.getByRole('link', { name: `https://trust.harbour.internal:${node.port}` })
  await expectAccessible(page)
  await check.click()
  await expect(page.getByText('If the browser showed no warning, you are done')).toBeVisible()
  await page.goto(`${node.url}/settings?tab=certificates`)
  await expect(page.getByText('No clients need the previous CA')).toBeVisible()
  await expect(page.getByRole('link', { name: 'Show instructions' })).toHaveCount(0)
})
