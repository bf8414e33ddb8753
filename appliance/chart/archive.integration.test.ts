import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { cacheFolder, must, pinnedNode, repoRoot, run } from '../test/programs.ts'
import { chart, digest, findHelm } from './chart-fixture.ts'

let helm: string
let folder: string

beforeAll(async () => {
  helm = await findHelm()
  mkdirSync(cacheFolder, { recursive: true })
  folder = mkdtempSync(join(cacheFolder, 'chart-'))
})
afterAll(() => rmSync(folder, { recursive: true, force: true }))

describe('the archive', () => {
  it('belongs into the bundle of its version, with the image that it installs and with no other', async () => {
    const out = join(folder, 'release')
    const script = join(repoRoot, 'scripts/appliance.mjs')
    const flags = ['--out', out, '--work', join(folder, 'release-work'), '--digest', digest]
    await must([pinnedNode, script, 'chart', ...flags])
    const { version } = JSON.parse(readFileSync(join(repoRoot, 'package.json'), 'utf8'))
    const maker = JSON.stringify(join(repoRoot, 'appliance/update/bundle.mjs'))
    const list = `import(${maker}).then((m) => console.log(m.partsIn(...process.argv.slice(1)).join('\\n')))`
    const parts = () => run([pinnedNode, '-e', list, out, version])
    expect((await parts()).stderr).toContain('which is not an image of this release')
    const archive = join(out, `holdfast_${version}_amd64.oci.tar`)
    writeFileSync(archive, 'an image')
    writeFileSync(`${archive}.digest`, `${digest}\n`)
    writeFileSync(join(out, 'holdfast-chart-0.0.1.tgz'), 'of another version')
    const found = (await parts()).stdout.trim().split('\n').toSorted()
    expect(found).toEqual([join(out, `holdfast-chart-${version}.tgz`), archive].toSorted())
    writeFileSync(`${archive}.digest`, `sha256:${'f'.repeat(64)}\n`)
    expect((await parts()).stderr).toContain('which is not an image of this release')
  })

  it('is the same every time, and installs the image it was made with', async () => {
    const pack = async (name: string) => {
      const out = join(folder, name)
      const script = join(repoRoot, 'scripts/appliance.mjs')
      const flags = ['--out', out, '--work', join(folder, `${name}-work`), '--digest', digest]
      await must([pinnedNode, script, 'chart', ...flags])
      return join(out, readdirSync(out)[0] ?? '')
    }
    const [first, second] = [await pack('first'), await pack('second')]
    expect(readFileSync(second).equals(readFileSync(first))).toBe(true)
    const rendered = await must([helm, 'template', 'x', first])
    expect(rendered).toContain(`image: "localhost/holdfast@${digest}"`)
    const { version } = JSON.parse(readFileSync(join(repoRoot, 'package.json'), 'utf8'))
    const shown = await must([helm, 'show', 'chart', first])
    expect(shown).toContain(`version: ${version}\n`)
    expect(readFileSync(join(chart, 'Chart.yaml'), 'utf8')).toContain(`version: ${version}\n`)
    expect(existsSync(join(chart, 'charts'))).toBe(false)
  })
})
