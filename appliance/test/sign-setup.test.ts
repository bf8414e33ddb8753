import { spawnSync } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { beforeEach, expect, it } from 'vitest'
import { SignatureError, verifiedContent } from '../../apps/node/src/machine/bundle/cms.ts'
import { parseSetupFile } from '../../apps/node/src/machine/setup/setup-file.ts'
import { parseRecoveryKey } from '../../apps/node/src/services/operations/backup/recovery-key.ts'
import { repoRoot } from './programs.ts'

/** Makes keys, then signs as `npm run appliance:stick` does, under the umask of most machines. */
const program = `
import { makeKeys } from './appliance/image/keys.mjs'
import { main } from './appliance/image/sign-setup.mjs'
process.umask(0o022)
const [keys, setup, out] = process.argv.slice(1)
if (keys) await makeKeys(keys, 'Test')
process.env.HOLDFAST_KEYS = keys
await main([setup, '--out', out])
`

const good = JSON.stringify({
  ...{ facility: 'Port of Kaldvik', nodeName: 'kaldvik-1', owner: 'ingrid' },
  password: 'a storm over the skerries 7',
})

let folder: string
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'holdfast-sign-'))
  return () => rmSync(folder, { recursive: true })
})

/** @returns the exit code, and what it said of the failure; without a folder for keys there are none */
function sign(setup: string, out: string, keys = ''): { status: number | null; output: string } {
  const words = ['--input-type=module', '--eval', program, keys, setup, out]
  const { status, stderr } = spawnSync(process.execPath, words, { cwd: repoRoot, encoding: 'utf8' })
  return { status, output: stderr }
}

it('a signed set-up, which holds a password, is its owner’s to read, also in place of an older file', async () => {
  const [setup, out] = ['setup.json', 'holdfast-setup.p7s'].map((name) => join(folder, name))
  writeFileSync(setup!, good)
  writeFileSync(out!, 'older', { mode: 0o644 })
  expect(sign(setup!, out!, join(folder, 'keys'))).toMatchObject({ status: 0 })
  expect(statSync(out!).mode & 0o777).toBe(0o600)

  // Regression: the key that signed it could sign updates too.
  const openedBy = (root: string) =>
    verifiedContent(readFileSync(out!), readFileSync(join(folder, 'keys', root), 'utf8'))
  const key = await parseRecoveryKey(readFileSync(join(folder, 'holdfast-recovery.key'), 'utf8'))
  expect(parseSetupFile(await openedBy('setup-ca.pem'), 'the stick')).toMatchObject({
    ...JSON.parse(good),
    backupKey: key.recipient,
    backupSigningKey: key.signingKey,
  })
  expect(readFileSync(out!, 'latin1')).not.toContain(key.secret)
  expect(sign(setup!, out!).output).toContain('holdfast-recovery.key exists')
  await expect(openedBy('release-ca.pem')).rejects.toThrow(SignatureError)
})

it('what the machine would refuse is not signed, and an older file stays', () => {
  const [setup, out] = ['setup.json', 'holdfast-setup.p7s'].map((name) => join(folder, name))
  writeFileSync(out!, 'older')
  writeFileSync(setup!, good.replace('owner', 'oner'))
  const { status, output } = sign(setup!, out!)
  expect(status).not.toBe(0)
  expect(output).toMatch(/Nothing was signed\. The set-up in .*setup\.json is not valid at owner/)
  expect(readFileSync(out!, 'utf8')).toBe('older')
})

it('the set-up itself is not written over', () => {
  const setup = join(folder, 'setup.json')
  writeFileSync(setup, good)
  expect(sign(setup, setup).output).toContain('is the input file')
  expect(readFileSync(setup, 'utf8')).toBe(good)
})

it.each([
  ['HFG1-', 'This is not a join code'],
  ['HF1-', 'part of it is missing'],
  ['HFE1-', 'part of it is missing'],
])('regression: a code that no node can join with is not signed: %s', (prefix, why) => {
  const setup = join(folder, 'setup.json')
  writeFileSync(setup, JSON.stringify({ join: prefix + 'a'.repeat(100), nodeName: 'kaldvik-2' }))
  expect(sign(setup, join(folder, 'out')).output).toContain(why)
})
