import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { appliancePaths } from '../paths.ts'
import { configureSharedAddress } from './configure.ts'
import { addressFiles } from './files.ts'

const good = { address: '10.0.0.50', prefix: 24, own: '10.0.0.1', peers: ['10.0.0.2'] }
const card = { ifname: 'enp1s0', ifindex: 2, addr_info: [{ local: '10.0.0.1', prefixlen: 24 }] }

function machine() {
  const root = mkdtempSync(join(tmpdir(), 'holdfast-address-'))
  onTestFinished(() => rmSync(root, { recursive: true }))
  const paths = appliancePaths(root)
  mkdirSync(paths.sharedAddress, { recursive: true })
  const files = addressFiles(paths)
  const configure = async (request?: unknown, cards = [card]) => {
    if (request !== undefined) writeFileSync(files.request, JSON.stringify(request))
    const verbs: string[] = []
    await configureSharedAddress(paths, async (program, [verb = '']) => {
      if (program === 'systemctl') verbs.push(verb)
      return JSON.stringify(cards)
    })
    return { verbs, problem: readFileSync(files.problem, 'utf8') }
  }
  return { root, files, configure }
}

test('reloads keepalived only for a change, and stops it without an address', async () => {
  const { files, configure } = machine()
  expect(await configure(null)).toEqual({ verbs: [], problem: '' })
  expect(await configure(good)).toEqual({ verbs: ['reload-or-restart'], problem: '' })
  expect(readFileSync(files.config, 'utf8')).toContain('10.0.0.50/32 dev enp1s0 label hf-shared')
  expect((await configure(good)).verbs).toEqual(['start'])
  expect((await configure({ ...good, peers: [] })).verbs).toEqual(['reload-or-restart'])
  expect((await configure(null)).verbs).toEqual(['stop'])
})

test('restarts keepalived on a new or recreated interface', async () => {
  const { files, configure } = machine()
  await configure(good)
  for (const ifindex of [5, 6])
    expect((await configure(good, [{ ...card, ifname: 'bond0', ifindex }])).verbs).toEqual([
      'stop',
      'reload-or-restart',
    ])
  expect(readFileSync(files.config, 'utf8')).toContain('10.0.0.50/32 dev bond0')
})

test.each([
  [{ address: '10.0.1.50' }, 'not a free address'],
  [{ address: '10.0.0.255' }, 'not a free address'],
  [{ address: '10.0.0.2' }, 'not a free address'],
  [{ peers: ['192.0.2.1'] }, 'not a free address'],
  [{ prefix: 8 }, 'No network interface has the address 10.0.0.1/8'],
  [{ peers: ['10.0.0.2\n}\nnotify /bin/sh'] }, 'is invalid'],
  [{ script: '/bin/sh' }, 'is invalid'],
])('refuses the request %j', async (change, problem) => {
  expect(await machine().configure({ ...good, ...change })).toEqual({
    verbs: [],
    problem: expect.stringContaining(problem),
  })
})

test('does not follow a link in the place of the request', async () => {
  const { root, files, configure } = machine()
  writeFileSync(join(root, 'other'), JSON.stringify(good))
  symlinkSync(join(root, 'other'), files.request)
  expect((await configure()).verbs).toEqual([])
})
