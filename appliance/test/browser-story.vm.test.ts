/** Facility staff configure a new appliance in Chromium, by clicks alone. Only the set-up code is read from the console. */
import { rmSync } from 'node:fs'
import { connect } from 'node:net'
import { join } from 'node:path'
import { expect as baseExpect, chromium, type Page } from '@playwright/test'
import { test } from 'vitest'
import { freePort } from '../../apps/node/test/free-ports.ts'
import { built, testFolder } from './built.ts'
import { readConsole, untilReady } from './node-over-https.ts'
import { overlayOf, Vm } from './vm.ts'
import { monitorOf, type VmOptions } from './vm-arguments.ts'

/** Hang guards: the machine is emulated, on cores that others use too. */
const bootSeconds = 900
const stepMs = 180_000
const expect = baseExpect.configure({ timeout: stepMs })

/** In QEMU's user network. */
const dhcpAddress = '10.0.2.15'
const staticAddress = '10.0.2.60'
const gateway = '10.0.2.2'
const owner = { name: 'ingrid', password: 'violet canyon ladder mosaic' }

/** Forwards a free port of this host to the machine. @returns that port */
async function forward(options: VmOptions, protocol: 'tcp' | 'udp', target: string): Promise<number> {
  const port = await freePort()
  const monitor = connect(monitorOf(options))
  monitor.write(`hostfwd_add lan ${protocol}:127.0.0.1:${port}-${target}\n`)
  let output = ''
  for await (const chunk of monitor) {
    output += chunk
    // One prompt greets, and the next follows the command.
    if (output.split('(qemu)').length > 2) break
  }
  if (/could not|invalid/i.test(output)) throw new Error(`QEMU did not forward to ${target}: ${output}`)
  return port
}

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

/** With a single node, Nodes opens that node's page. */
async function openNodeTab(page: Page, name: string): Promise<void> {
  await page.getByRole('navigation').getByRole('link', { name: 'Nodes', exact: true }).click()
  await page.getByRole('tab', { name, exact: true }).click()
}

/** @returns the signed-in page at the new address */
async function setStaticAddress(page: Page): Promise<Page> {
  await openNodeTab(page, 'Network')
  await click(page, /^Edit /)
  await page.getByRole('radio', { name: 'Static' }).check()
  await fill(page, 'IP addresses', `${staticAddress}/24`)
  await fill(page, 'Gateway', gateway)
  await click(page, 'Apply')
  await expect(page.getByRole('timer')).toBeVisible()
  const opened = page.context().waitForEvent('page')
  await page.getByRole('link', { name: `Confirm at ${staticAddress}` }).click()
  // The request is retransmitted until the machine has the address.
  const moved = await opened
  await click(moved, 'Keep the new settings')
  await moved.getByRole('link', { name: 'Continue' }).click()
  await page.close()
  await signIn(moved)
  await expect(moved.getByText(`${staticAddress}/24`)).toBeVisible()
  return moved
}

async function reboot(page: Page, vm: Vm): Promise<void> {
  await openNodeTab(page, 'Power')
  await click(page, 'Reboot…')
  await page.getByRole('dialog').getByRole('button', { name: 'Reboot' }).click()
  await vm.says(/GRUB:/, bootSeconds)
  await vm.says(/HEALTH-OK/, bootSeconds)
  await page.reload()
}

test('staff set up an appliance, give it a static address and reboot it', async () => {
  const folder = testFolder('browser-story')
  {
    const options = { name: 'story', folder, disk: overlayOf(built('.raw'), join(folder, 'disk.qcow2')) }
    await using vm = await Vm.start(options)
    const { code } = await readConsole(vm, bootSeconds)
    await untilReady(vm, bootSeconds)
    await using browser = await launchBrowser({
      [dhcpAddress]: vm.port,
      [staticAddress]: await forward(options, 'tcp', `${staticAddress}:443`),
    })
    const context = await browser.newContext({
      ignoreHTTPSErrors: true,
      viewport: { width: 1280, height: 720 },
    })
    context.setDefaultTimeout(stepMs)
    const first = await context.newPage()
    await first.goto(`https://${dhcpAddress}/`)
    await setUp(first, code)

    const page = await setStaticAddress(first)

    await reboot(page, vm)
    await openNodeTab(page, 'Network')
    await expect(page.getByText(`${staticAddress}/24`)).toBeVisible()
    await expect(page.getByText('Static', { exact: true })).toBeVisible()
  }
  rmSync(folder, { recursive: true, force: true })
})
