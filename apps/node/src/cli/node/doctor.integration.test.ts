/** What the doctor finds on a machine that is not well. */
import { execFileSync } from 'node:child_process'
import { once } from 'node:events'
import { chmodSync, mkdirSync, mkdtempSync, readdirSync, rmSync, statfsSync, writeFileSync } from 'node:fs'
import { type AddressInfo, createServer } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { runCommand } from '../../../test/command.ts'
import { ownerName, testPassword } from '../../../test/harness.ts'
import { holdfast, initialize } from '../../../test/node-process.ts'
import { sharedFacility } from '../../../test/shared-facility.ts'
import { Volume } from '../../../test/volume.ts'

const shared = sharedFacility()
const faketime = `/usr/lib/${{ x64: 'x86_64', arm64: 'aarch64' }[process.arch as string]}-linux-gnu/faketime/libfaketime.so.1`
const wrongOf = async (args: string[], env: Record<string, string> = {}) => {
  const { code, out } = await runCommand(['doctor', ...args, '--json'], { env })
  const findings = out
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line) as { check: string; level: string; found: string; mend: string })
  return { code, wrong: findings.filter((finding) => finding.level === 'wrong') }
}

test('names a port that another program has', async () => {
  const other = createServer().listen(0)
  await once(other, 'listening')
  const port = String((other.address() as AddressInfo).port)
  const { code, wrong } = await wrongOf(['--port', port])
  other.close()
  expect({ code, wrong }).toMatchObject({
    code: 1,
    wrong: [
      { check: `port ${port}/tcp`, found: expect.stringContaining('does not respond as a Holdfast node') },
    ],
  })
})

test('regression: looks at the port that the node is set to', async () => {
  const HOLDFAST_PORT = String(shared.node.port)
  const { out } = await runCommand(['doctor', '--json'], { env: { HOLDFAST_PORT } })
  expect(out).toContain(`port ${HOLDFAST_PORT}/tcp`)
})

test('notices a clock from before the program, and one that is behind what is stored', async () => {
  const at = (FAKETIME: string) => ({ LD_PRELOAD: faketime, FAKETIME })
  const port = ['--port', String(shared.node.port)]
  expect(await wrongOf(port, at('-20y'))).toMatchObject({
    code: 1,
    wrong: [{ check: 'clock', found: expect.stringContaining('before this program was released') }],
  })
  const { out } = await runCommand(['doctor', ...port, '--data', shared.node.dataDir, '--json'], {
    env: at('+200d'),
  })
  expect(out).toContain('the node last ran at')
  const behind = await wrongOf([...port, '--data', shared.node.dataDir], at('-2h'))
  expect(behind).toMatchObject({
    code: 1,
    wrong: expect.arrayContaining([
      expect.objectContaining({
        check: 'clock',
        found: expect.stringContaining("the node's latest event"),
      }),
    ]),
  })
})

test('regression: a backup is restored over damaged data only, not over data that cannot be opened', async () => {
  const home = mkdtempSync(join(tmpdir(), 'holdfast-doctor-'))
  onTestFinished(() => rmSync(home, { recursive: true, force: true }))
  using volume = new Volume(join(home, 'disk'), 64)
  const { dataDir, path } = volume
  await initialize({ dataDir, facility: 'Test', nodeName: 'n1', admin: ownerName, password: testPassword })
  const look = async () => (await wrongOf(['--data', dataDir, '--port', '0'])).wrong
  const remount = (options: string) => execFileSync('mount', ['-o', `remount,${options}`, path])
  expect(await look()).toEqual([])

  remount('ro')
  const readOnly = await look()
  expect(readOnly.map(({ check }) => check)).toContain('disk')
  expect(readOnly.every(({ found }) => found.includes('read-only'))).toBe(true)
  expect(readOnly.filter(({ mend }) => /restore/i.test(mend))).toEqual([])

  const { files, ffree } = statfsSync(path)
  remount(`rw,nr_inodes=${files - ffree}`)
  const noFiles = await look()
  expect(noFiles.map(({ found }) => found).join()).toContain('no inodes left')
  expect(noFiles.filter(({ mend }) => /restore/i.test(mend))).toEqual([])

  remount(`nr_inodes=${files}`)
  for (const closed of [dataDir, join(dataDir, 'secrets')]) {
    chmodSync(closed, 0o000)
    const { stdout } = await holdfast(['doctor', '--data', dataDir, '--port', '0'], { unprivileged: true })
    chmodSync(closed, 0o700)
    expect(stdout).toMatch(/this user has no (read |write )?permission/)
    expect(stdout).not.toMatch(/restore|holdfast init/i)
  }

  for (const name of readdirSync(dataDir).filter((each) => /-(wal|shm)$/.test(each)))
    rmSync(join(dataDir, name))
  const advice = async () => (await look()).map(({ check, mend }) => `${check}: ${mend}`)
  for (const name of ['cluster.db', 'node.db', 'secrets/node.pem'])
    writeFileSync(join(dataDir, name), 'x'.repeat(8192))
  expect(await advice()).toEqual([
    expect.stringContaining("node's certificate: Move the file out of the folder"),
    'cluster.db: Stop the node and restore the latest backup.',
    expect.stringContaining('node.db: This database contains no messages'),
  ])
  mkdirSync(join(dataDir, 'etcd'))
  expect((await advice()).join()).not.toMatch(/restore/i)
})
