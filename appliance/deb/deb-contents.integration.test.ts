/** Inspects 1 build of the Debian package without installing it. */
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { dirname, join, normalize } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { buildPackage, buildTimeoutMs } from '../test/package-builds.ts'
import { cacheFolder, must, needs } from '../test/programs.ts'
import { findSecrets } from '../test/secrets.ts'
import { expectThirdParty } from '../test/third-party.ts'

let folder: string
let file: string
let tree: string
let contents: string

beforeAll(async () => {
  mkdirSync(cacheFolder, { recursive: true })
  folder = mkdtempSync(join(cacheFolder, 'deb-contents-'))
  file = await buildPackage(folder)
  tree = join(folder, 'tree')
  await must(['dpkg-deb', '--raw-extract', file, tree])
  contents = await must(['dpkg-deb', '--contents', file])
}, buildTimeoutMs)
afterAll(() => rmSync(folder, { recursive: true, force: true }))

describe('the Debian package', () => {
  it('declares its dependencies, and its files belong to root', async () => {
    const fields = await must(['dpkg-deb', '--field', file])
    expect(fields).toMatch(/^Package: holdfast$/m)
    expect(fields).toMatch(/^Depends: .*systemd/m)
    expect(fields).toMatch(/^Recommends: iputils-arping, keepalived, smbclient/m)
    const lines = contents.trim().split('\n')
    expect(lines.filter((line) => !/^[d\-l]\S+ root\/root /.test(line))).toEqual([])
    expect(lines.filter((line) => /^-\S*[st]|^\S{8}w/.test(line) && !line.startsWith('l'))).toEqual([])
    expect(contents).not.toMatch(/\.map$|\.ts$|\.test\./m)
  })

  it('contains the SDKs', () => {
    for (const name of [
      'holdfast-client-[\\d.]+\\.tgz',
      'holdfast-client-[\\d.]+\\.js',
      'holdfast\\.py',
      'README\\.md',
    ])
      expect(contents).toMatch(new RegExp(`/app/sdk/${name}$`, 'm'))
  })

  it('has licence notices and an SBOM', () => {
    expect(expectThirdParty(tree, file).names).toContain('libatomic1')
  })

  it("contains each library of Node.js that Debian's essential packages lack", async () => {
    const node = join(tree, 'usr/lib/holdfast/node/bin/node')
    const linked = [...(await must(['ldd', node])).matchAll(/(lib[\w+]+)\.so\S* => (\S+)/g)]
    const essential = /^lib(c|dl|m|pthread|gcc_s|stdc\+\+)$/
    expect(linked.filter(([, name]) => !essential.test(name)).map(([, , path]) => normalize(path))).toEqual([
      join(tree, 'usr/lib/holdfast/node/lib/libatomic.so.1'),
    ])
    expect((await must([node, '--version'])).trim()).toBe(process.version)
  })

  it('matches its checksums and contains no secret', async () => {
    await must(['md5sum', '--check', '--quiet', join(tree, 'DEBIAN/md5sums')], { cwd: tree })
    expect(findSecrets(tree)).toEqual([])
  })

  it('has no broken link in its manual', () => {
    const docs = join(tree, 'usr/share/doc/holdfast')
    const pages = readdirSync(docs, { recursive: true, encoding: 'utf8' }).filter((name) =>
      name.endsWith('.md'),
    )
    expect(pages).toContain('operating/install-debian.md')
    const dangling = pages.flatMap((page) =>
      [...readFileSync(join(docs, page), 'utf8').matchAll(/\]\((?!https?:|#)([^)#\s]+)[^)]*\)/g)]
        .map(([, to]) => to as string)
        .filter((to) => !existsSync(join(docs, dirname(page), to)))
        .map((to) => `${page}: ${to}`),
    )
    expect(dangling).toEqual([])
  })

  it('has manual pages that mandoc can show', async () => {
    needs('mandoc', 'mandoc')
    for (const page of ['man1/holdfast.1', 'man8/holdfast.service.8']) {
      const text = await must(['sh', '-c', `zcat usr/share/man/${page}.gz | mandoc -W error -T markdown`], {
        cwd: tree,
      })
      expect(text).toContain('SEE ALSO')
    }
  })
})
