/** The licence notices and SBOM entries that every artefact must have. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect } from 'vitest'

/**
 * @param tree the unpacked artefact
 * @param prefix the path of the copies beside the artefact, without their suffixes
 */
export function expectThirdParty(tree: string, prefix: string): { names: string[]; notices: string } {
  const notices = readFileSync(join(tree, 'usr/share/doc/holdfast/copyright'), 'utf8')
  const sbom = readFileSync(join(tree, 'usr/share/doc/holdfast/sbom.cdx.json'), 'utf8')
  expect(readFileSync(`${prefix}.notices.txt`, 'utf8') === notices).toBe(true)
  expect(readFileSync(`${prefix}.cdx.json`, 'utf8') === sbom).toBe(true)

  const components: { name: string; cpe?: string }[] = JSON.parse(sbom).components
  expect(components.map(({ cpe }) => cpe?.split(':').slice(3, 6).join(':'))).toEqual(
    expect.arrayContaining([
      `nodejs:node.js:${process.versions.node}`,
      `openssl:openssl:${process.versions.openssl}`,
      expect.stringMatching(/^sqlite:sqlite:3\./),
      expect.stringMatching(/^etcd:etcd:3\.5\.\d+$/),
    ]),
  )
  const names = components.map(({ name }) => name)
  const shipped = ['node', 'etcd-server', 'golang-google-grpc', 'ws', '@patternfly/react-core', 'vue']
  for (const name of [...shipped, `@node-rs/argon2-linux-${process.arch}-gnu`]) {
    expect(names).toContain(name)
    // A section's title, as opposed to a line in the list of sources.
    expect(new RegExp(`^${name} \\S+$`, 'm').test(notices), name).toBe(true)
  }
  for (const name of ['vitest', 'sharp', `node-linux-${process.arch}`]) expect(names).not.toContain(name)
  return { names, notices }
}
