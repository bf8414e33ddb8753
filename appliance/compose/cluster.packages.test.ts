/** cluster.yaml with a set-up file, as docs/operating/containers.md says, without the limits of open files. */
import { chownSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { until } from '../test/debian-machine.ts'
import { Lan } from '../test/lan.ts'
import { buildContainerImage } from '../test/package-builds.ts'
import { Podman } from '../test/podman.ts'
import { cacheFolder, must, repoRoot } from '../test/programs.ts'

const password = 'correct horse battery staple 7'
const nodes = ['holdfast-1', 'holdfast-2', 'holdfast-3']

test('3 containers form a cluster, and one that loses its volume joins again', async () => {
  mkdirSync(cacheFolder, { recursive: true })
  const folder = mkdtempSync(join(cacheFolder, 'compose-'))
  await using cleanup = new AsyncDisposableStack()
  cleanup.defer(() => rmSync(folder, { recursive: true, force: true }))
  const archive = await buildContainerImage(folder)
  const lan = cleanup.use(await Lan.make(['machine']))
  const podman = cleanup.use(new Podman(folder))
  const env = { DOCKER_HOST: await podman.serve(lan.hosts[0].within) }
  const compose = (...args: string[]) =>
    must(['docker-compose', '-p', 'hf', '-f', 'cluster.yaml', ...args], { cwd: folder, env })
  await podman.must(['load', '--input', archive])

  const source = readFileSync(join(import.meta.dirname, 'cluster.yaml'), 'utf8')
  writeFileSync(join(folder, 'cluster.yaml'), source.replace(/ +ulimits:\n.*\n/, ''))
  const setupFile = ['setup-file', '--facility', 'Kaldvik', '--admin', 'ingrid', '--admin-password-file', '-']
  await must([join(repoRoot, 'bin/holdfast'), ...setupFile], { cwd: folder, input: password })
  chownSync(join(folder, 'setup.json'), 10_443, 0)
  writeFileSync(
    join(folder, '.env'),
    `HOLDFAST_SETUP_FILE=${join(folder, 'setup.json')}\nHOLDFAST_CLUSTER_NODES=${nodes}\n`,
  )
  await compose('up', '-d')
  cleanup.defer(async () => void (await compose('down')))

  const idOf = async (node: string) => (await compose('ps', '-q', node)).trim()
  const second = await idOf('holdfast-2')
  const holdfast = (words: string) =>
    podman.must(['exec', '-i', '-e', 'XDG_CONFIG_HOME=/tmp', second, 'holdfast', ...words.split(' ')], {
      input: password,
    })
  const voters = async (): Promise<string[]> => {
    const fingerprint = /CA fingerprint:? +(\S+)/.exec(await holdfast('ca show'))?.[1]
    await holdfast(
      `login --url https://localhost:7443 --user ingrid --password-file - --no-device --fingerprint ${fingerprint}`,
    )
    const { members, reachableVoters } = JSON.parse(await holdfast('cluster status --json'))
    return reachableVoters === 3 ? members.map(({ name, nodeId }) => `${name} ${nodeId}`).sort() : []
  }
  await until('3 voters', async () => (await voters().catch(() => [])).length === 3)
  const before = await voters()
  expect(before.map((each) => each.split(' ')[0])).toEqual(nodes)

  const first = await idOf('holdfast-1')
  await podman.must(['stop', first])
  const volume = await podman.must(['volume', 'inspect', 'holdfast-data-1', '--format', '{{.Mountpoint}}'])
  await must(['find', volume.trim(), '-mindepth', '1', '-delete'])
  await compose('start', 'holdfast-1')
  await until('a new first member', async () => {
    const after = await voters().catch(() => [])
    return after.length === 3 && after[0] !== before[0]
  })
  expect((await voters()).slice(1)).toEqual(before.slice(1))
})
