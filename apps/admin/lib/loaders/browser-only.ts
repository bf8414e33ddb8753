/**
 * A Turbopack loader for the server bundle, whose only job is to prerender the pages. Prerendering has no session, so it reaches
 * neither a signed-in page nor a lazy import. The loader cuts off both; otherwise the whole UI would be compiled twice.
 */
import { globSync, readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'

/** Matches the modules that the pages and layouts inside `SignedInShell` import from `features` or `shell`. */
export function signedInEntries(uiFolder: string): RegExp {
  const entries = globSync('app/(shell)/*/**/{page,layout}.tsx', { cwd: uiFolder }).flatMap((page) =>
    [
      ...readFileSync(join(uiFolder, page), 'utf8').matchAll(
        /from '([./]+\/(?:features|shell)\/[\w/-]+)\.tsx'/g,
      ),
    ].map(([, target = '']) => join(dirname(page), target)),
  )
  return new RegExp(`/(${entries.join('|')})\\.tsx$`)
}

/** Keeps a client module's export names. Prerendering one of them fails the build. */
export function exportsOnly(source: string): string {
  if (!/^'use client'/m.test(source)) return source
  const functions = [...source.matchAll(/^export (?:async )?(?:function|const) (\w+)/gm)].map(
    ([, name]) =>
      `export function ${name}() { throw new Error('${name} cannot be prerendered: see lib/loaders/browser-only.ts.') }`,
  )
  return ["'use client'", ...functions].join('\n')
}

/** Points each lazy import at an empty module that Next provides. */
export const withoutLazyImports = (source: string): string =>
  source.replace(/\bimport\(\s*'[^']+'\s*\)/g, "import('client-only')")

export default function loader(this: { getOptions(): { isEntry?: boolean } }, source: string): string {
  return this.getOptions().isEntry ? exportsOnly(source) : withoutLazyImports(source)
}
