/** Facility staff configure a new appliance in Chromium, by clicks alone. Only the set-up code is read from the console. */
import { createSocket } from 'node:dgram'
import { rmSync } from 'node:fs'
import { join } from 'node:path'
import { expect as baseExpect, chromium, type Page } from '@playwright/test'
import { test } from 'vitest'
import { freePort } from '../../apps/node/test/free-ports.ts'
import { built, testFolder } from './built.ts'
import { readConsole } from './node-over-https.ts'
import { overlayOf, Vm } from './vm.ts'

/** Hang guards: the machine is emulated, on cores that others use too. */
const bootSeconds = 900
const stepMs = 180_000
const expect = baseExpect.configure({ timeout: stepMs })

/** In QEMU's user network. */
const dhcpAddress = '10.0.2.15'
const staticAddress = '10.0.2.60'
/** Also the source address of all forwarded traffic. */
const gateway = '10.0.2.2'

const channel = 'ups-alarms'
const backupTime = '03:15'
const owner = { name: 'ingrid', password: 'violet canyon ladder mosaic' }

/** A browser that reaches each of the machine's addresses through its forwarded port. */
function launchBrowser(ports: Record<string, number>) {
  const rules = Object.entries(ports).map(([address, port]) => `MAP ${address} 127.0.0.1:${port}`)
  return chromium.launch({
    executablePath: '/usr/bin/chromium-headless-shell',
    args: [
      '--disable-gpu',
      '--disable-background-networking',
      '--disable-dev-shm-usage',
      '--no-proxy-server',
      `--host-resolver-rules=${rules.join(', ')}, MAP * ~NOTFOUND, EXCLUDE 127.0.0.1`,
    ],
  })
}

const click = (page: Page, name: string | RegExp) => page.getByRole('button', { name, exact: true }).click()
const fill = (page: Page, name: string, text: string) =>
  page.getByRole('textbox', { name }).first().fill(text)

async function setUp(page: Page, code: string): Promise<void> {
  await page.getByLabel('Set-up code').fill(code)
  await click(page, 'Continue')
  await fill(page, 'Facility', 'Port of Kaldvik')
  await page.getByLabel('Node name').fill('kaldvik-1')
  await click(page, 'Continue')
  await page.getByLabel('Login name').fill(owner.name)
  await fill(page, 'Password', owner.password)
  await fill(page, 'Confirm password', owner.password)
  await click(page, 'Set up the node')
  await page.getByLabel('I have printed or saved').check()
  await click(page, 'Open the overview')
  await expect(page.getByRole('heading', { name: 'Overview', level: 1 })).toBeVisible()
}

async function signIn(page: Page): Promise<void> {
  await fill(page, 'Login name', owner.name)
  await fill(page, 'Password', owner.password)
  await click(page, 'Sign in')
}

const openPage = (page: Page, name: string) =>
  page.getByRole('navigation').getByRole('link', { name, exact: true }).click()

async function openNodeTab(page: Page, name: string): Promise<void> {
  await openPage(page, 'Nodes')
  await page.getByRole('main').getByRole('link', { name: 'kaldvik-1', exact: true }).last().click()
  await page.getByRole('tab', { name, exact: true }).click()
}

/**
 * @param port the loopback port at which the browser expects the new address
 * @returns the signed-in page at the new address
 */
async function setStaticAddress(page: Page, vm: Vm, port: number): Promise<Page> {
  await openNodeTab(page, 'Network')
  await click(page, /^Edit /)
  await page.getByRole('radio', { name: 'Static' }).check()
  await fill(page, 'IP addresses', `${staticAddress}/24`)
  await fill(page, 'Gateway', gateway)
  await click(page, 'Apply')
  await expect(page.getByRole('timer')).toBeVisible()
  const opened = page.context().waitForEvent('page')
  await page.getByRole('link', { name: `Confirm at ${staticAddress}` }).click()
  const moved = await opened
  await page.close()
  // The port refuses connections until the machine has the address. QEMU would hold them instead, and its slow
  // retransmission would use up the 60 s for the confirmation.
  await vm.says(`https://${staticAddress}/`, bootSeconds)
  await vm.forward('tcp', port, `${staticAddress}:443`)
  await moved.reload()
  await click(moved, 'Keep the new settings')
  await moved.getByRole('link', { name: 'Continue' }).click()
  await signIn(moved)
  await expect(moved.getByText(`${staticAddress}/24`)).toBeVisible()
  return moved
}

async function turnOnSyslog(page: Page): Promise<void> {
  await openNodeTab(page, 'Inputs')
  const syslog = page.getByRole('region', { name: 'Syslog' })
  await syslog.getByRole('button', { name: 'Turn on…' }).click()
  await expect(page.getByRole('textbox', { name: 'Port' })).toHaveValue('514')
  await click(page, 'Turn on')
  await expect(syslog).toContainText('Listening on port 514')
  await expect(syslog).toContainText(`${staticAddress}:514`)
}

async function addUps(page: Page): Promise<void> {
  await openPage(page, 'Channels')
  await page.getByRole('button', { name: 'Create channel' }).first().click()
  await fill(page, 'Name', channel)
  await click(page, 'Create')
  await expect(page.getByRole('button', { name: 'Close details' })).toBeVisible()

  await openPage(page, 'Equipment')
  await click(page, 'Add a program')
  const dialog = page.getByRole('dialog')
  await dialog.getByRole('textbox', { name: 'Name', exact: true }).fill('ups-1')
  await dialog.getByLabel('Post as equipment').check()
  await dialog.getByLabel(channel).check()
  await dialog.getByLabel('Allowed addresses').fill(gateway)
  await click(page, 'Create token')
  await click(page, 'I have copied the token')
}

/** @param port leads to UDP port 514 of the machine */
async function receiveAlarm(page: Page, port: number, text: string): Promise<void> {
  await openPage(page, 'Messages')
  await page.getByRole('navigation', { name: 'Channels' }).getByRole('button', { name: channel }).click()
  await expect(page.getByRole('textbox', { name: `Message ${channel}` })).toBeVisible()
  await using socket = createSocket('udp4')
  // The firewall opens shortly after the input, and UDP has no retransmission.
  await expect
    .poll(() => {
      socket.send(`<11>${text}`, port, '127.0.0.1')
      return page.locator('article', { hasText: text }).count()
    })
    .toBeGreaterThan(0)
  await click(page, 'Admin console')
}

async function scheduleBackup(page: Page): Promise<void> {
  await openPage(page, 'Backups')
  await expect(page.getByLabel('Daily')).toBeChecked()
  await page.getByLabel('Time of day').fill(backupTime)
  await click(page, 'Save')
  await expect(page.getByText('Schedule saved')).toBeVisible()
  await click(page, 'Back up now')
  await expect(page.getByRole('grid', { name: 'Backups' }).getByText('.hfbackup').first()).toBeVisible()
}

async function findInLog(page: Page, text: string): Promise<void> {
  await openNodeTab(page, 'Logs')
  await fill(page, 'Search the log', text)
  await expect(
    page
      .getByRole('list', { name: /^Log lines/ })
      .getByRole('listitem')
      .first(),
  ).toContainText(text)
}

async function reboot(page: Page, vm: Vm): Promise<void> {
  await openNodeTab(page, 'Power')
  await click(page, 'Reboot…')
  await page.getByRole('dialog').getByRole('button', { name: 'Reboot' }).click()
  await vm.says(/GRUB:/, bootSeconds)
  await vm.says(/HEALTH-OK/, bootSeconds)
  await page.reload()
}

test('staff set up an appliance with a static address, syslog and backups, which survive a reboot', async () => {
  const folder = testFolder('browser-story')
  {
    const disk = overlayOf(built('.raw'), join(folder, 'disk.qcow2'))
    await using vm = await Vm.start({ name: 'story', folder, disk })
    const { code } = await readConsole(vm, bootSeconds)
    await vm.untilHealthy(bootSeconds)
    const httpsPort = await freePort()
    const syslogPort = await freePort()
    await vm.forward('udp', syslogPort, `${staticAddress}:514`)
    await using browser = await launchBrowser({ [dhcpAddress]: vm.port, [staticAddress]: httpsPort })
    const context = await browser.newContext({
      ignoreHTTPSErrors: true,
      viewport: { width: 1280, height: 720 },
    })
    context.setDefaultTimeout(stepMs)
    const first = await context.newPage()
    await first.goto(`https://${dhcpAddress}/`)
    await setUp(first, code)

    const page = await setStaticAddress(first, vm, httpsPort)
    await turnOnSyslog(page)
    await addUps(page)
    await receiveAlarm(page, syslogPort, 'On battery')
    await scheduleBackup(page)
    await findInLog(page, 'backup created')

    await reboot(page, vm)
    await openNodeTab(page, 'Network')
    await expect(page.getByText(`${staticAddress}/24`)).toBeVisible()
    await expect(page.getByText('Static', { exact: true })).toBeVisible()
    await receiveAlarm(page, syslogPort, 'Mains power restored')
    await openPage(page, 'Backups')
    await expect(page.getByLabel('Time of day')).toHaveValue(backupTime)
    await findInLog(page, 'backup created')
  }
  rmSync(folder, { recursive: true, force: true })
})
