import { execFileSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import { existsSync, globSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { repoRoot } from './source-files.ts'

const { extract, withTarballUrls } = await import(join(repoRoot, 'scripts/lib/clean-install.mjs'))

test('tarball URLs follow the configured registries, and links keep their target', () => {
  const entry = { version: '1.0.0', integrity: 'sha512-x' }
  const packages = withTarballUrls(
    {
      'node_modules/a/node_modules/b': entry,
      'node_modules/@own/c': { ...entry },
      'node_modules/alias': { ...entry, name: 'd' },
      'node_modules/@holdfast/db': { link: true, resolved: 'packages/db' },
    },
    { registry: 'https://mirror.example/npm/', '@own:registry': 'https://own.example' },
  )
  expect(Object.values<{ resolved: string }>(packages).map(({ resolved }) => resolved)).toEqual([
    'https://mirror.example/npm/b/-/b-1.0.0.tgz',
    'https://own.example/@own/c/-/c-1.0.0.tgz',
    'https://mirror.example/npm/d/-/d-1.0.0.tgz',
    'packages/db',
  ])
})

test("a package is extracted from npm's cache only if it matches its hash", async () => {
  const cwd = mkdtempSync(join(tmpdir(), 'holdfast-extract-'))
  onTestFinished(() => rmSync(cwd, { recursive: true }))
  const manifest = { name: 'sample', version: '1.0.0' }
  mkdirSync(join(cwd, 'package'))
  writeFileSync(join(cwd, 'package/package.json'), JSON.stringify(manifest))
  execFileSync('tar', ['-czf', 'sample.tgz', 'package'], { cwd })
  execFileSync('npm', ['cache', 'add', './sample.tgz', '--offline', '--no-update-notifier', '--cache', cwd], {
    cwd,
  })
  const integrity = `sha512-${createHash('sha512')
    .update(readFileSync(join(cwd, 'sample.tgz')))
    .digest('base64')}`
  const extractTo = (name: string) =>
    extract([{ ...manifest, integrity, folder: join(cwd, name) }], cwd, {
      env: { ...process.env, npm_config_offline: 'true' },
    })

  await extractTo('intact')
  expect(JSON.parse(readFileSync(join(cwd, 'intact/package.json'), 'utf8'))).toEqual(manifest)

  for (const file of globSync(join(cwd, '_cacache/content-v2/sha512/*/*/*'))) {
    rmSync(file)
    writeFileSync(file, 'damaged')
  }
  await expect(extractTo('damaged')).rejects.toThrow('does not match its hash')
  expect(existsSync(join(cwd, 'damaged'))).toBe(false)
})
