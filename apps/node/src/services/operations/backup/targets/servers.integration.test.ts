/** The protocols against Debian's OpenSSH and Samba. */
import { execFileSync } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { inEnglish } from '@holdfast/api/contract/node-text'
import { expect, test } from 'vitest'
import { serverPassword, serverUser, startSamba, startSshd } from '../../../../../test/file-servers.ts'
import { folder } from '../../../../../test/integration/backup-steps.ts'
import { copyBackup, testFolder } from './remote-folder.ts'
import { SftpFolder } from './sftp-folder.ts'
import { SmbFolder } from './smb-folder.ts'

const { signal } = new AbortController()
const login = { host: '127.0.0.1', user: serverUser }
const sftp = (port: number, place: string, hostKey?: string) =>
  new SftpFolder(
    { kind: 'sftp', ...login, port, folder: place, auth: 'password', hostKey },
    serverPassword,
    signal,
  )
const smb = (port: number, share: string) =>
  new SmbFolder({ kind: 'smb', ...login, port, share, folder: '' }, serverPassword, signal)
const named = (day: number) => `site-node1-2026010${day}T023000Z.hfbackup`

test.each(['smb', 'sftp'])('%s: reading back finds 1 changed bit, and the copy is replaced', async (kind) => {
  const place = folder()
  await using server = await (kind === 'smb' ? startSamba(folder(), place) : startSshd(folder()))
  using remote = kind === 'smb' ? smb(server.port, 'backups') : sftp(server.port, place)
  const [file, content] = [
    named(1),
    Buffer.concat([Buffer.from('NT_STATUS_DISK_FULL'), randomBytes(2_500_000)]),
  ]
  const damaged = Buffer.from(content)
  damaged.writeUInt8(content.readUInt8(2_400_000) ^ 1, 2_400_000)
  writeFileSync(join(place, file), damaged)
  expect(await remote.matches(file, [content])).toBe(false)
  expect(await copyBackup(remote, { file, parts: [content], keep: 1, history: [file] })).toEqual([])
  expect(readFileSync(join(place, file)).equals(content)).toBe(true)
})

test('a write-once share receives new copies, although the old ones cannot be pruned', async () => {
  const place = folder()
  const history = [4, 3, 2, 1].map(named)
  for (const name of history.slice(1)) writeFileSync(join(place, name), 'old')
  await using server = await startSamba(folder(), place)
  await sleep(4000)
  const request = { file: named(4), parts: [randomBytes(1000)], keep: 2, history }
  expect((await copyBackup(smb(server.port, 'worm'), request)).map(inEnglish)).toEqual([
    expect.stringContaining('2 old copies could not be deleted'),
  ])
  expect(readdirSync(place)).toHaveLength(4)
})

test('any of a server’s host keys can be pinned, and a mismatch lists them by type', async () => {
  const key = join(folder(), 'rsa')
  execFileSync('ssh-keygen', ['-q', '-t', 'rsa', '-b', '2048', '-N', '', '-f', key])
  const [, rsa] = execFileSync('ssh-keygen', ['-lf', key]).toString().split(' ')
  await using server = await startSshd(folder(), [`HostKey ${key}`])
  using pinned = sftp(server.port, folder(), rsa)
  await testFolder(pinned)
  expect(pinned.hostKey).toBe(rsa)
  using other = sftp(server.port, folder(), `SHA256:${'A'.repeat(43)}`)
  await expect(testFolder(other)).rejects.toThrow(`${server.hostKey} (ssh-ed25519) or ${rsa} (ssh-rsa)`)
})

test.each([
  ['ForceCommand echo Welcome to the NAS; exec /usr/lib/openssh/sftp-server', 'prints text'],
  ['ForceCommand exit 1', 'does not offer SFTP'],
  ['MaxSessions 0', 'does not offer SFTP'],
  ['KexAlgorithms diffie-hellman-group1-sha1', 'SSH algorithms'],
])('an SSH server with "%s" gets an explanation', async (setting, problem) => {
  await using server = await startSshd(folder(), [setting])
  using remote = sftp(server.port, folder())
  await expect(testFolder(remote)).rejects.toThrow(problem)
})
