/** Inspects 1 build of the container image without a container engine. */
import { createHash } from 'node:crypto'
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import { gunzipSync } from 'node:zlib'
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest'
import { SmbFolder } from '../../apps/node/src/services/operations/backup/targets/smb-folder.ts'
import { serverPassword, serverUser, startSamba } from '../../apps/node/test/file-servers.ts'
import { buildContainerImage, buildTimeoutMs } from '../test/package-builds.ts'
import { cacheFolder, must, needsRoot, repoRoot } from '../test/programs.ts'
import { findSecrets } from '../test/secrets.ts'
import { expectThirdParty } from '../test/third-party.ts'

const maxArchiveBytes = 125e6
/** In the manifest's order. Each layer has its own limit, so that a failure names the part that grew. */
const layers = [
  {
    name: 'debian',
    // Mostly smbclient's libraries.
    maxUnpackedBytes: 105e6,
    programs: [
      '/usr/bin/setpriv',
      '/usr/bin/smbclient',
      expect.stringMatching(/^\/usr\/lib\/[\w-]+\/ld-linux-[\w-]+\.so\.\d$/),
    ],
  },
  {
    name: 'runtime',
    maxUnpackedBytes: 160e6,
    programs: ['/usr/lib/holdfast/etcd/etcd', '/usr/lib/holdfast/node/bin/node'],
  },
  // Each release adds its SDK, which keeps its address. The licence notices and the SBOM have about 2 MB.
  { name: 'product', maxUnpackedBytes: 58e6, programs: ['/usr/lib/holdfast/app/holdfast.mjs'] },
].map((layer, index) => ({ ...layer, index }))

interface Descriptor {
  digest: string
  size: number
}

let folder: string
let archive: string
let entry: Descriptor
let manifest: { config: Descriptor; layers: Descriptor[] }

const blobPath = ({ digest }: Descriptor) => join(folder, 'blobs', digest.replace(':', '/'))
const readJson = (path: string) => JSON.parse(readFileSync(path, 'utf8'))

beforeAll(async () => {
  needsRoot()
  mkdirSync(cacheFolder, { recursive: true })
  folder = mkdtempSync(join(cacheFolder, 'oci-contents-'))
  archive = await buildContainerImage(folder)
  await must(['tar', '-xf', archive, '-C', folder])
  entry = readJson(join(folder, 'index.json')).manifests[0]
  manifest = readJson(blobPath(entry))
  expect(manifest.layers).toHaveLength(layers.length)
  for (const { name, index } of layers) {
    mkdirSync(join(folder, name))
    await must(['tar', '-xpzf', blobPath(manifest.layers[index]!), '-C', join(folder, name)])
  }
}, buildTimeoutMs)
afterAll(() => {
  if (folder) rmSync(folder, { recursive: true, force: true })
})

describe('the container image', () => {
  it('has the digests and sizes that it declares', () => {
    for (const name of readdirSync(join(folder, 'blobs/sha256'))) {
      const bytes = readFileSync(join(folder, 'blobs/sha256', name))
      expect(createHash('sha256').update(bytes).digest('hex')).toBe(name)
    }
    expect(entry.digest).toBe(readFileSync(`${archive}.digest`, 'utf8').trim())
    for (const each of [manifest.config, ...manifest.layers])
      expect(statSync(blobPath(each)).size).toBe(each.size)
  })

  it('stays small as an archive', () => {
    expect(statSync(archive).size).toBeLessThanOrEqual(maxArchiveBytes)
  })

  it('runs as an unprivileged user, with no secret or build path in its configuration', () => {
    const image = readJson(blobPath(manifest.config))
    expect(image.config).toMatchObject({ User: '10443:10443', Volumes: { '/data': {} } })
    expect(image.config.Env.join(' ')).not.toMatch(/PASSWORD|SECRET|TOKEN|KEY/)
    expect(JSON.stringify(image)).not.toContain(repoRoot)
  })

  it('has licence notices and an SBOM, with only those Debian packages from which it has a file', () => {
    const { names, notices } = expectThirdParty(join(folder, 'product'), archive)
    expect(names).toEqual(expect.arrayContaining(['libc6', 'libgcc-s1', 'smbclient', 'util-linux']))
    expect(names).not.toContain('samba-common')
    expect(notices).toMatch(/^samba \d\S+ https:/m)
    expect(notices).toContain('Version 3, 29 June 2007')
  })

  it.each(['setpriv', 'smbclient'])('contains the libraries that %s links to', async (program) => {
    const version = await must(['chroot', join(folder, 'debian'), `/usr/bin/${program}`, '--version'])
    expect(version).toMatch(/\d+\.\d+/)
  })

  // The build selects libraries by linkage, which would miss one that smbclient loads at run time.
  it('copies a file to an SMB share with its own smbclient', async () => {
    const work = mkdtempSync(join(tmpdir(), 'holdfast-smb-'))
    onTestFinished(() => {
      vi.unstubAllEnvs()
      rmSync(work, { recursive: true })
    })
    const [root, share] = [join(folder, 'smb-root'), join(work, 'share')]
    mkdirSync(join(share, 'Tromsø'), { recursive: true })
    await using server = await startSamba(work, share)
    await must(['cp', '-al', join(folder, 'debian'), root])
    writeFileSync(join(root, 'dev/null'), '')
    const wrapper = `#!/bin/sh\nexec chroot --userspec=10443:10443 '${root}' /usr/bin/smbclient "$@"\n`
    writeFileSync(join(work, 'smbclient'), wrapper, { mode: 0o755 })
    vi.stubEnv('PATH', `${work}:${process.env.PATH}`)
    vi.stubEnv('TMPDIR', '/tmp')
    using remote = new SmbFolder(
      {
        kind: 'smb',
        host: '127.0.0.1',
        port: server.port,
        user: serverUser,
        share: 'backups',
        folder: 'Tromsø',
      },
      serverPassword,
      new AbortController().signal,
    )
    await remote.write('backup', Readable.from([Buffer.from('content')]))
    expect(await remote.list('backup')).toEqual([{ name: 'backup', bytes: 7 }])
    expect(readFileSync(join(share, 'Tromsø/backup'), 'utf8')).toBe('content')
  })
})

describe.each(layers)('the $name layer', ({ name, index, maxUnpackedBytes, programs }) => {
  const find = async (...conditions: string[]) => {
    const paths = await must(['find', join(folder, name), ...conditions, '-printf', '/%P\n'])
    return paths.split('\n').filter(Boolean).sort()
  }

  it('stays small when unpacked', () => {
    const unpacked = gunzipSync(readFileSync(blobPath(manifest.layers[index]!)))
    expect(unpacked.length).toBeLessThanOrEqual(maxUnpackedBytes)
  })

  it('contains no shell, package manager or other unexpected program', async () => {
    expect(await find('-type', 'f', '-perm', '/111')).toEqual(programs)
  })

  it('has no setuid or setgid file, and nothing world-writable except /tmp', async () => {
    expect(await find('-perm', '/6000')).toEqual([])
    expect(await find('-perm', '-002', '!', '-type', 'l')).toEqual(name === 'debian' ? ['/tmp'] : [])
  })

  it('contains no secret', () => {
    expect(findSecrets(join(folder, name))).toEqual([])
  })
})
