/**
 * The real image of 0.3.0 updates to this version, because a single node may skip releases. It is the last release without
 * Secure Boot and TPM support, so its disk also needs a new boot loader.
 */
import { existsSync, renameSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { releases as published } from '../../apps/node/test/compat/release-build.ts'
import { releaseKeys } from '../image/keys.mjs'
import { sha256 } from '../image/lib.mjs'
import { testFolder } from './built.ts'
import { type CommandLine, setUpWithMessage, untilReady } from './node-over-https.ts'
import { cacheFolder } from './programs.ts'
import { checkOutRelease } from './release-checkout.ts'
import { makeStick } from './sticks.ts'
import { updateStick } from './update-stick.ts'
import { pattern, releases } from './versions.ts'
import { overlayOf, Vm } from './vm.ts'

const bootSeconds = 1800
const previous = published.find(({ version }) => version === '0.3.0')!
const bundles = testFolder('bundles')
let image: string
let unconfirmed: string
let good: string

/** Built by the release's own scripts, with this checkout's keys and etcd. */
async function previousImage(): Promise<string> {
  const keys = await releaseKeys()
  const keysId = (await sha256(join(keys, 'release-ca.pem'))).slice(0, 8)
  const file = join(cacheFolder, `holdfast-${previous.version}-${keysId}.raw`)
  if (existsSync(file)) return file
  const cwd = `${file}.source`
  using checkout = await checkOutRelease(previous, cwd, keys)
  checkout.build('image', '--formats', 'raw', '--fast')
  renameSync(join(cwd, `.appliance/out/holdfast-${previous.version}.raw`), file)
  return file
}

beforeAll(async () => {
  image = await previousImage()
  unconfirmed = updateStick(bundles, releases.current, '--unconfirmed')
  good = updateStick(bundles, releases.current)
})
afterAll(() => rmSync(bundles, { recursive: true, force: true }))

const messages = (client: CommandLine) => client.run('tail', 'traffic', '--since', '0', '--no-follow')

async function updateBootLoader(client: CommandLine): Promise<void> {
  // Under emulation, root can take longer than the command waits for it, and `run` may repeat the command meanwhile.
  await client
    .run('security', 'update-boot-loader')
    .catch(({ message }) => expect(message).toMatch(/has not answered yet|handling another request/))
  await expect
    .poll(() => client.security(), { timeout: bootSeconds * 1000, interval: 5000 })
    .toMatchObject({ bootLoader: expect.stringMatching(/pending|current/) })
}

async function rollBackThenUpdate(vm: Vm, folder: string): Promise<CommandLine> {
  const client = await setUpWithMessage(vm, folder, 'before the update')

  await vm.plugIn('unconfirmed', unconfirmed)
  await vm.says(pattern`UPDATE-TRIAL ${previous.version} to ${releases.current}`, bootSeconds)
  await vm.unplug('unconfirmed')
  await vm.says(pattern`UPDATE-ROLLED-BACK ${releases.current} to ${previous.version}`, bootSeconds)
  await vm.says(/HEALTH-OK slot A/, bootSeconds)
  await client.run('send', 'traffic', 'after the rollback')

  await vm.plugIn('good', good)
  await vm.says(pattern`UPDATE-CONFIRMED ${previous.version} to ${releases.current}`, bootSeconds)
  await vm.says(/BOOT-LOADER outdated/, bootSeconds)
  expect(await messages(client)).toMatch(/before the update.*after the rollback/s)
  return client
}

test('an unencrypted UEFI machine rolls back, updates, and gets a boot loader for Secure Boot', async () => {
  const folder = testFolder('previous')
  {
    const disk = overlayOf(image, join(folder, 'disk.qcow2'), 6)
    await using vm = await Vm.start({ name: 'plain', folder, disk, firmware: 'uefi', tpm: 'own', sticks: [] })
    const client = await rollBackThenUpdate(vm, folder)
    const loaderState = async () => (await vm.says(/BOOT-LOADER (\w+)\s/, bootSeconds))[1]

    // A power cycle during the trial, as after a hang.
    await updateBootLoader(client)
    await vm.powerOn()
    await vm.says(/starting Boot\w+ "holdfast-trial"/, bootSeconds)
    await vm.powerOn()
    expect(await loaderState()).toBe('failed')

    await updateBootLoader(client)
    await vm.powerOn()
    expect(await loaderState()).toBe('current')
    await vm.powerOn({ firmware: 'secure-boot' })
    await untilReady(vm, bootSeconds)
    expect(await client.security()).toMatchObject({ secureBoot: 'on', encryption: 'none', hasTpm: true })
    expect(await messages(client)).toContain('before the update')
  }
  rmSync(folder, { recursive: true, force: true })
})

test('a BIOS machine with a key stick rolls back, updates, and still needs its stick', async () => {
  const folder = testFolder('previous-stick')
  {
    const disk = overlayOf(image, join(folder, 'disk.qcow2'), 6)
    const sticks = [makeStick(join(folder, 'key.img'), 'HF-KEY', [])]
    await using vm = await Vm.start({ name: 'stick', folder, disk, tpm: 'own', sticks })
    const client = await rollBackThenUpdate(vm, folder)
    await updateBootLoader(client)
    expect(await client.security()).toMatchObject({
      secureBoot: 'bios',
      encryption: 'stick',
      bootLoader: 'current',
    })
    await vm.powerOn({ firmware: 'secure-boot', sticks: [] })
    await vm.says('plug in the HF-KEY stick', bootSeconds)
    await vm.plugIn('key', sticks[0])
    await vm.says('the disk is unlocked', bootSeconds)
  }
  rmSync(folder, { recursive: true, force: true })
})
