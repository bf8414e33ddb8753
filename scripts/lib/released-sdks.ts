/** The SDK archives of published releases. They are committed, because npm lock files pin their bytes and a build may have no git history. */
import { copyFileSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { buffer } from 'node:stream/consumers'
import { gunzipSync } from 'node:zlib'
import { extract } from 'tar-stream'

const folder = 'packages/api/released-sdks'

/** Each release's archive and browser module, by their names under /sdk/. */
export async function releasedSdkFiles(root: string): Promise<Record<string, Buffer>> {
  const files: Record<string, Buffer> = {}
  for (const name of readdirSync(join(root, folder)).filter((each) => each.endsWith('.tgz'))) {
    const archive = readFileSync(join(root, folder, name))
    files[name] = archive
    const entries = extract()
    entries.end(gunzipSync(archive))
    for await (const entry of entries) {
      const content = await buffer(entry)
      if (entry.header.name === 'package/browser.js') files[name.replace(/tgz$/, 'js')] = content
    }
  }
  return files
}

/** Copies the archive from the release's build. @returns the path to commit */
export function recordSdk(root: string, version: string): string {
  const name = `holdfast-client-${version}.tgz`
  copyFileSync(join(root, '.tools/releases', version, 'apps/node/dist/sdk', name), join(root, folder, name))
  return join(folder, name)
}
