import { readdirSync, readFileSync } from 'node:fs'
import { dirname, join, posix } from 'node:path'
import { fileURLToPath } from 'node:url'

export const repoRoot = dirname(dirname(dirname(dirname(fileURLToPath(import.meta.url)))))

export interface Import {
  /** As written. */
  specifier: string
  /** Path from the repository's root for a relative import, else null. */
  path: string | null
  /** `import type` and `export type`: gone before anything runs. */
  typeOnly: boolean
  /** `import()`: runs only when it is reached. */
  lazy: boolean
}

export interface SourceFile {
  /** Path from the repository's root, with forward slashes. */
  path: string
  text: string
  imports: Import[]
}

const sourceFolders = ['apps', 'packages', 'bench', 'scripts', 'appliance', 'examples']
const resultFolders = /^(node_modules|\.next|out|dist(-.*)?|generated)$/
const sourceName = /\.(ts|tsx|mjs|css)$/
const binaryName = /\.(?:png|bin|gz)$/
const generatedNames = new Set(['next-env.d.ts', 'rows.generated.ts'])

/** Every hand-written source file of the repository. */
export function sourceFiles(): SourceFile[] {
  return sourceFolders
    .flatMap(namesBelow)
    .filter((path) => sourceName.test(path))
    .map((path) => {
      const text = readFileSync(join(repoRoot, path), 'utf8')
      return { path, text, imports: readImports(path, text) }
    })
}

/** Every file that people write and read: sources, documents, scripts, units, charts. */
export function textFiles(): Pick<SourceFile, 'path' | 'text'>[] {
  return ['README.md', 'ARCHITECTURE.md', ...['docs', 'bin', ...sourceFolders].flatMap(namesBelow)]
    .filter((path) => !binaryName.test(path))
    .map((path) => ({ path, text: readFileSync(join(repoRoot, path), 'utf8') }))
}

/** Paths from the repository's root, without what programs have made. */
function namesBelow(folder: string): string[] {
  return readdirSync(join(repoRoot, folder), { withFileTypes: true }).flatMap((entry) => {
    const path = posix.join(folder, entry.name)
    if (entry.isDirectory()) return resultFolders.test(entry.name) ? [] : namesBelow(path)
    return entry.isFile() && !generatedNames.has(entry.name) ? [path] : []
  })
}

const statement = /^\s*(?:import|export)\s+(type\s+)?(?:[\w*\s{},$]+?\s+from\s+)?'([^']+)'/gm
const call = /\bimport\(\s*'([^']+)'\s*\)/g

/** The imports and re-exports of a file; formatting is the linter's, so that patterns are enough to find them. */
export function readImports(path: string, text: string): Import[] {
  const resolve = (specifier: string) =>
    specifier.startsWith('.') ? posix.join(posix.dirname(path), specifier) : null
  const found: Import[] = []
  for (const [, typeOnly, specifier = ''] of text.matchAll(statement)) {
    found.push({ specifier, path: resolve(specifier), typeOnly: typeOnly !== undefined, lazy: false })
  }
  for (const [, specifier = ''] of text.matchAll(call)) {
    found.push({ specifier, path: resolve(specifier), typeOnly: false, lazy: true })
  }
  return found
}
