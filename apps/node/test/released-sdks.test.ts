import { createHash } from 'node:crypto'
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { releases } from './compat/release-build.ts'
import { repoRoot } from './source-files.ts'

const folder = join(repoRoot, 'packages/api/released-sdks')

// 0.1.0 served no SDK.
test.each(releases.filter(({ version }) => version !== '0.1.0'))(
  'release $version has its SDK',
  ({ version }) => {
    const name = `holdfast-client-${version}`
    const advice = `copy .tools/releases/${version}/apps/node/dist/sdk/${name}.tgz to packages/api/released-sdks`
    expect(readdirSync(folder), advice).toContain(`${name}.tgz`)
  },
)

test.each([
  ['0.2.0.tgz', '9c5aee624ed9d239e819bae7e47196cac9f726d25aa75022e22faf0c5614b857'],
  ['0.3.0.tgz', 'c94b399e8be5e9703e550b1b8cb22ecc055835a4663482a982fae55cea9a5935'],
  ['0.4.0.tgz', '1343e5b6d50beab837ba1ebd02bc5e113b17014ccf8b401e061b72805b770a74'],
  ['0.5.0.tgz', '013b8c9e9dc050c481dde16967d699b0bdd4e5275d2f0107da6765ee7cd65e66'],
])('holdfast-client-%s has the released bytes', (name, sha256) => {
  expect(
    createHash('sha256')
      .update(readFileSync(join(folder, `holdfast-client-${name}`)))
      .digest('hex'),
  ).toBe(sha256)
})
