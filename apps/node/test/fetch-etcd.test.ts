/** Fetches etcd with the real apt, from a repository in a temporary folder. */
import { execFileSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import {
  appendFileSync,
  chmodSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { findEtcd } from '../src/log/etcd/etcd-binary.ts'
import { repoRoot } from './source-files.ts'

const { fetchEtcd, fetchedEtcd } = await import(join(repoRoot, 'scripts/lib/etcd.mjs'))

let root = ''
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'holdfast-fetch-etcd-'))
  chmodSync(root, 0o755)
})
afterEach(() => rmSync(root, { recursive: true }))

/** Replaces the repository's only package, as a Debian mirror does, and returns the lines of sources.list. */
function publish(version: string, options = '[trusted=yes]'): string[] {
  const [tree, mirror] = [join(root, 'tree'), join(root, 'mirror')]
  for (const folder of [join(tree, 'DEBIAN'), join(tree, 'usr/bin'), mirror])
    mkdirSync(folder, { recursive: true })
  chmodSync(join(tree, 'DEBIAN'), 0o755)
  const control = `Package: etcd-server\nVersion: ${version}\nArchitecture: all\nMaintainer: Test\nDescription: test\n`
  writeFileSync(join(tree, 'DEBIAN/control'), control)
  writeFileSync(join(tree, 'usr/bin/etcd'), `#!/bin/sh\necho 'etcd Version: ${version.split('-')[0]}'\n`)
  execFileSync('dpkg-deb', ['-Znone', '--build', tree, join(mirror, 'etcd.deb')])
  const bytes = readFileSync(join(mirror, 'etcd.deb'))
  const sha256 = createHash('sha256').update(bytes).digest('hex')
  writeFileSync(
    join(mirror, 'Packages'),
    `${control}Filename: etcd.deb\nSize: ${bytes.length}\nSHA256: ${sha256}\n`,
  )
  return [`deb ${options} copy:${mirror} ./`]
}

test('regression: a checkout gets the revision or patch release with which Debian replaced 3.5.16-4', async () => {
  mkdirSync(join(root, 'bin'))
  writeFileSync(join(root, 'bin/holdfast'), '')
  expect(fetchedEtcd(root)).toBeNull()
  for (const version of ['3.5.16-4+b1', '3.5.16-4+deb13u1', '3.5.33-0+deb13u1']) {
    await fetchEtcd(root, publish(version))
    const program = join(root, '.tools/etcd', version, 'etcd')
    expect(fetchedEtcd(root)).toEqual({ version, program })
    expect(findEtcd(null, { moduleFolder: join(root, 'bundle'), system: '' }).path).toBe(program)
  }
})

test('another minor version, an unsigned repository and an altered package are refused', async () => {
  await expect(fetchEtcd(root, publish('3.6.4-1'))).rejects.toThrow('Debian offers etcd 3.6.4-1')
  await expect(fetchEtcd(root, publish('3.5.16-5', ''))).rejects.toThrow('package lists could not be read')
  const sources = publish('3.5.16-5')
  appendFileSync(join(root, 'mirror/etcd.deb'), 'altered')
  await expect(fetchEtcd(root, sources)).rejects.toThrow('could not be downloaded')
  expect(fetchedEtcd(root)).toBeNull()
})
