/**
 * services.yaml as docs/operating/container-services.md says: the image, compose, podman and HAProxy on a machine that is a network namespace, and a
 * client on another one. Only the limits of open files are left out, which not every machine may raise.
 */
import { type ChildProcess, spawn } from 'node:child_process'
import { chownSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { until } from '../test/debian-machine.ts'
import { Lan, type LanHost } from '../test/lan.ts'
import { buildContainerImage } from '../test/package-builds.ts'
import { Podman } from '../test/podman.ts'
import { cacheFolder, must, repoRoot, run } from '../test/programs.ts'

const password = 'correct horse battery staple 7'
const source = (name: string) => readFileSync(join(import.meta.dirname, name), 'utf8')

let folder: string
let lan: Lan
let machine: LanHost
let desk: LanHost
let podman: Podman
let engine: string
let haproxy: ChildProcess

const compose = (args: readonly string[], input = '') =>
  must(['docker-compose', '-p', 'hf', '-f', 'services.yaml', ...args], {
    ...{ cwd: folder, input },
    env: { DOCKER_HOST: engine },
  })
const idOf = async (service: string) => (await compose(['ps', '-q', service])).trim()
const holdfast = (...args: string[]) =>
  must([...desk.within, join(repoRoot, 'bin/holdfast'), ...args], {
    ...{ cwd: folder, input: password },
    env: { XDG_CONFIG_HOME: join(folder, 'desk') },
  })
const curl = (url: string, ...flags: string[]) =>
  run([...desk.within, 'curl', '-skf', '-m', '3', '--noproxy', '*', ...flags, url])
const isServed = async () => (await curl(`https://${machine.address}/`)).stdout.includes('<html')
const allRun = async () => {
  const status = await holdfast('status').catch(() => '')
  return /Node: +kaldvik/.test(status) && !status.includes('No process')
}

beforeAll(async () => {
  mkdirSync(cacheFolder, { recursive: true })
  folder = mkdtempSync(join(cacheFolder, 'services-'))
  const write = (name: string, text: string) => writeFileSync(join(folder, name), text, { mode: 0o400 })
  const archive = await buildContainerImage(folder)
  lan = await Lan.make(['machine', 'desk'])
  ;[machine, desk] = lan.hosts as [LanHost, LanHost]
  podman = new Podman(folder)
  engine = await podman.serve(machine.within)
  await podman.must(['load', '--input', archive])
  write('services.yaml', source('services.yaml').replace(/ +ulimits:\n.*\n/, ''))
  write('haproxy.cfg', source('haproxy.cfg').replaceAll(/^ +(maxconn|stats socket) .*\n/gm, ''))
  write('.env', `HOLDFAST_PUBLIC_NAMES=chat.example.lan,${machine.address}\n`)
  write('gateway-code', '')
  chownSync(join(folder, 'gateway-code'), 10_443, 0)
  const init = 'init --data /data --facility Kaldvik --node kaldvik --admin ingrid --admin-password-file -'
  const made = await compose(['run', '--rm', '-T', 'log', ...init.split(' ')], password)
  const fingerprint = /CA fingerprint: +(\S+)/.exec(made)?.[1]
  const login = `login --user ingrid --password-file - --no-device --fingerprint ${fingerprint} --url`
  // Compose 1 does not recognize the networks that podman has made for it.
  await compose(['down'])
  await compose(['up', '-d'])
  const inLog = ['exec', '-i', '-e', 'XDG_CONFIG_HOME=/tmp', await idOf('log'), 'holdfast']
  const atLog = (words: string) => podman.run([...inLog, ...words.split(' ')], { input: password })
  await until(
    'the owner is signed in',
    async () => (await atLog(`${login} https://localhost:7443`)).code === 0,
  )
  await until('a gateway waits', async () =>
    (await compose(['logs', 'gateway-1'])).includes('waiting for the gateway code'),
  )
  write('gateway-code', (await atLog('grant create gateway --uses 100 --password-file -')).stdout)
  const [program = '', ...args] = [...machine.within, '/usr/sbin/haproxy', '-db', '-f', 'haproxy.cfg']
  haproxy = spawn(program, args, { cwd: folder, stdio: 'ignore' })
  await until('the pages are served', isServed)
  await holdfast(...login.split(' '), `https://${machine.address}`)
  await until('every service runs', allRun)
  await holdfast('channel', 'create', 'ops')
})
afterAll(async () => {
  haproxy?.kill('SIGKILL')
  try {
    if (engine) await compose(['down', '--timeout', '5'])
  } finally {
    await podman?.[Symbol.asyncDispose]()
    await lan?.[Symbol.asyncDispose]()
    rmSync(folder, { recursive: true, force: true })
  }
})

test('a client finds the facility, sends a file, and is known by its own address', async () => {
  expect(await holdfast('discover')).toContain(`https://${machine.address}:443`)
  expect(await holdfast('send', 'ops', '--file', 'services.yaml')).toBe('1\n')
  expect(await holdfast('audit', 'search', '--json')).toContain(`for ${desk.address} at gateway-`)
})

test('a client reaches nothing but HAProxy', async () => {
  const listening = await must([
    ...machine.within,
    'ss',
    '-Hltn',
    'not src 127.0.0.0/8 and not src 10.243.0.0/16',
  ])
  expect(listening.match(/:\d+/g)).toEqual([':443'])
  await must([...desk.within, 'ip', 'route', 'add', '10.243.0.0/16', 'via', machine.address])
  const addresses = await podman.must([
    'inspect',
    '--format',
    '{{range .NetworkSettings.Networks}}{{.IPAddress}} {{end}}',
    await idOf('log'),
    await idOf('gateway-1'),
  ])
  for (const address of addresses.trim().split(/\s+/))
    expect((await curl(`https://${address}:7443/healthz`)).code, address).not.toBe(0)
})

test('regression: a container that waits for the log ends when it is told to; all go on when they are back', async () => {
  const ui = await idOf('ui')
  await compose(['stop', 'log', 'ui'])
  const waits = async () => (await compose(['logs', 'ui'])).split('waiting for').length
  const before = await waits()
  await compose(['restart', 'ui'])
  await until('it waits', async () => (await waits()) > before)
  await compose(['stop', 'ui'])
  expect(await podman.must(['inspect', '--format', '{{.State.ExitCode}}', ui])).toBe('143\n')
  await compose(['restart', 'ui', 'log'])
  await until('the pages are served', isServed)
  await until('every service runs', allRun)
  expect(await holdfast('send', 'ops', 'again')).toBe('2\n')
})

test('regression: the gateways go on when the CA is replaced', async () => {
  const ca = async () => (await curl(`https://${machine.address}/ca.pem`)).stdout
  const before = await ca()
  await holdfast('ca', 'replace', '--password-file', '-')
  await until('a gateway has the new one', async () => ![before, ''].includes(await ca()))
  await compose(['restart', 'log'])
  await until('every service runs', allRun)
})
