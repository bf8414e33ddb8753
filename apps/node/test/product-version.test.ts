/** Every file that names the product's version names that of the root package.json. */
import { globSync, readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { expect, test } from 'vitest'
import { parse } from 'yaml'
import { repoRoot } from './source-files.ts'

const read = (path: string) => readFileSync(join(repoRoot, path), 'utf8')
const find = (pattern: string | string[]) => globSync(pattern, { cwd: repoRoot })
const { version, workspaces }: { version: string; workspaces: string[] } = JSON.parse(read('package.json'))
const lock = JSON.parse(read('package-lock.json'))

test.each(find(workspaces.map((folders) => `${folders}/package.json`)))('%s and its lock entry', (path) => {
  for (const manifest of [JSON.parse(read(path)), lock.packages[dirname(path)]]) {
    expect(manifest.version).toBe(version)
    for (const [name, wanted] of Object.entries({ ...manifest.dependencies, ...manifest.devDependencies }))
      if (name.startsWith('@holdfast/')) expect(wanted, name).toBe(version)
  }
})

test('package-lock.json', () => {
  expect([lock.version, lock.packages[''].version]).toEqual([version, version])
})

test('Chart.yaml', () => {
  expect(parse(read('appliance/chart/holdfast/Chart.yaml'))).toMatchObject({ version, appVersion: version })
})

test.each(find('appliance/compose/*.yaml'))('%s', (path) => {
  const tags = read(path).match(/(?<=image: localhost\/holdfast:)\S+/g)
  expect(new Set(tags)).toEqual(new Set([`\${HOLDFAST_VERSION:-${version}}`]))
})
