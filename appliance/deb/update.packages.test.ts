/** One Debian machine with the package through the life of updates, each step from what the last one left. */
import { copyFileSync, existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync, truncateSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { PackageService } from '../../apps/node/src/machine/debian/package-node.ts'
import { type DebianMachine, until } from '../test/debian-machine.ts'
import { flipBit } from '../test/flip-bit.ts'
import { buildPackage } from '../test/package-builds.ts'
import { PackagedNode } from '../test/packaged-node.ts'
import { cacheFolder } from '../test/programs.ts'
import { pattern, releases } from '../test/versions.ts'

let folder: string
let deb: string
let node: PackagedNode
let machine: DebianMachine

const holdfast = (...args: string[]) => node.holdfast(...args)
const messages = () => holdfast('tail', 'traffic', '--since', '0', '--no-follow')
const history = async () =>
  (await holdfast('update', 'history', '--json'))
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line) as { phase: string; to: string; reason: string | null })
/** A bundle, made here and put on the machine. */
const release = (version: string, ...flags: string[]) => node.takeBundle(version, { folder, deb }, ...flags)
/** The mark is in the machine's memory. From it on the node is stopped, then dpkg works. */
const isOnTrial = async () => (await machine.run(['test', '-e', '/run/holdfast-update/trial'])).code === 0

beforeAll(async () => {
  mkdirSync(cacheFolder, { recursive: true })
  folder = mkdtempSync(join(cacheFolder, 'deb-update-'))
  deb = await buildPackage(folder)
  node = await PackagedNode.boot('trixie', deb)
  machine = node.machine
  await node.install()
  await node.setUp('kaldvik-1')
  await node.startOnPort443()
  await node.serves()
  await node.login('https://localhost:443')
  await holdfast('channel', 'create', 'traffic', '--kind', 'group')
  await holdfast('send', 'traffic', 'before every update')
})
afterAll(async () => {
  await node?.[Symbol.asyncDispose]()
  rmSync(folder, { recursive: true, force: true })
})

test('a good bundle is installed, tried and confirmed; nothing is lost, and the node is back on its port', async () => {
  const bundle = await release(releases.next)
  expect(await holdfast('update', 'check', bundle)).toMatch(
    /the bundle is intact and signed by the vendor\.\n.*machine: a package for/,
  )
  expect(await holdfast('update', 'install', bundle)).toBe(
    `updated from ${releases.current} to ${releases.next}\n`,
  )
  expect(await node.installed()).toBe(releases.next)
  expect((await history()).map(({ phase }) => phase)).toEqual(['installed', 'trial', 'confirmed'])
  await node.serves()
  expect(await messages()).toContain('before every update')
  // The package that runs is kept as the next way back, and nothing else of the update.
  expect(readdirSync(node.path('var/lib/holdfast-update')).toSorted()).toEqual([
    'history.jsonl',
    expect.stringMatching(pattern`^holdfast_${releases.next}_.*\.deb$`),
    'state.json',
  ])
  await machine.must(['systemctl', 'is-active', 'holdfast-443.socket', 'holdfast-update.path'])
  await machine.must(['dpkg', '--audit'])
})

test('older, foreign, cut and changed bundles are refused with the reason, and nothing changes', async () => {
  const older = await release(releases.between)
  const foreign = await release(releases.third, '--vendor', join(folder, 'stranger'))
  const far = await release(releases.secondMajor, '--min-version', releases.nextMajor)
  const whole = await release(releases.fourth)
  for (const name of ['cut', 'changed']) copyFileSync(node.path(whole), node.path(`root/${name}.raucb`))
  truncateSync(node.path('root/cut.raucb'), 10_000_000)
  await flipBit(node.path('root/changed.raucb'), 5_000_000)
  for (const [bundle, reason] of [
    [older, `Version ${releases.between} is older than ${releases.next}`],
    [foreign, 'is not signed by the vendor'],
    [far, `needs ${releases.nextMajor} or newer first`],
    ['/root/cut.raucb', 'is incomplete'],
    ['/root/changed.raucb', 'is damaged or was changed'],
  ] as const) {
    const { code, stdout } = await machine.run(['holdfast', 'update', 'install', bundle])
    expect(stdout).toContain(reason)
    expect(code).toBe(1)
    expect((await history()).at(-1)).toMatchObject({
      phase: 'refused',
      reason: expect.stringContaining(reason),
    })
    rmSync(node.path(bundle))
  }
  rmSync(node.path(whole))
  expect(await node.installed()).toBe(releases.next)
  await node.serves()
})

test('a version that does not serve is rolled back by itself, with the package that was kept', async () => {
  const bundle = await release(releases.second, '--broken')
  const { code, stdout } = await machine.run(['holdfast', 'update', 'install', bundle])
  expect(stdout).toMatch(pattern`^${releases.second} was rolled back: the service failed to start \d+ times`)
  expect(code).toBe(1)
  expect(await node.installed()).toBe(releases.next)
  await node.serves()
  expect(await messages()).toContain('before every update')
  const again = await machine.run(['holdfast', 'update', 'install', bundle])
  expect(again.stdout).toContain('was rolled back before')
})

test('a machine that stops in the middle is settled at its start: the old version or the new one, whole', async () => {
  const bundle = await release(releases.third)
  const moments: [string, () => Promise<boolean>][] = [
    ['dpkg', isOnTrial],
    ['the trial', async () => (await history()).at(-1)?.phase === 'trial'],
  ]
  for (const [what, reached] of moments) {
    await machine.must([
      'systemd-run',
      '--quiet',
      '--no-block',
      'holdfast',
      'update',
      'install',
      bundle,
      '--again',
    ])
    await until(`the update reaches ${what}`, reached)
    await machine.kill()
    await machine.boot()
    await until('the update is settled', async () => {
      const last = (await history()).at(-1)?.phase
      return last === 'confirmed' || last === 'rolled-back'
    })
    await node.serves()
    expect(await machine.must(['dpkg', '--audit'])).toBe('')
    const last = (await history()).at(-1)
    expect(await node.installed()).toBe(last?.phase === 'confirmed' ? releases.third : releases.next)
    expect(await messages()).toContain('before every update')
    expect(existsSync(node.path('var/lib/holdfast-update/program'))).toBe(false)
    if (last?.phase === 'confirmed') break
  }
})

test('an updater that is killed on the way is started again, and brings it to an end', async () => {
  const before = await node.installed()
  const bundle = await release(releases.fourth)
  const asked = machine.run(['holdfast', 'update', 'install', bundle])
  await until('clients are kept out', isOnTrial)
  await machine.must(['systemctl', 'kill', '--signal=KILL', 'holdfast-update.service'])
  const { stdout } = await asked
  const last = (await history()).at(-1)
  expect(stdout).toMatch(
    last?.phase === 'confirmed'
      ? pattern`^updated from .* to ${releases.fourth}\n`
      : pattern`^${releases.fourth} was rolled back`,
  )
  expect(await node.installed()).toBe(last?.phase === 'confirmed' ? releases.fourth : before)
  await node.serves()
  await machine.must(['systemctl', 'is-active', 'holdfast-443.socket'])
  expect(await machine.must(['dpkg', '--audit'])).toBe('')
  expect(await messages()).toContain('before every update')
})

test('regression: port 443 comes back when an updater was killed between closing it and stopping the node', async () => {
  await machine.must(['systemctl', 'stop', 'holdfast-443.socket'])
  await machine.must(['systemctl', 'is-active', 'holdfast.service'])
  await new PackageService((tool, args) => machine.must([tool, ...args])).start()
  await machine.must(['systemctl', 'is-active', 'holdfast-443.socket'])
  await node.serves()
  expect(await messages()).toContain('before every update')
})

test('everything that happened to updates stands in the audit log', async () => {
  const actions = async () => await holdfast('audit', 'search', '--action', 'update.', '--json')
  await until('the audit log has caught up', async () => (await actions()).includes('update.rolled-back'))
  const text = await actions()
  for (const action of ['installed', 'trial', 'confirmed', 'refused', 'rolled-back'])
    expect(text).toContain(`update.${action}`)
  expect(text).toContain('is not signed by the vendor')
})
