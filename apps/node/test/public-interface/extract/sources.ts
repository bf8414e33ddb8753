/** The product's sources in one checkout. Declarations are found by name, so files can move. */
import { globSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Node } from 'typescript/ast'
import { API, type Checker, type Program, SymbolFlags, type Symbol as TsSymbol } from 'typescript/sync'

const workspaces = { api: 'packages/api/src', node: 'apps/node/src' }
type Workspace = keyof typeof workspaces

export class Sources implements Disposable {
  readonly root: string
  readonly checker: Checker
  readonly program: Program
  readonly #texts: Map<string, string>
  readonly #compiler: API

  constructor(root: string) {
    this.root = root
    const files = Object.values(workspaces)
      .flatMap((folder) => globSync(`${folder}/**/*.ts`, { cwd: root }))
      .filter((path) => !/(\.test|-fixture)\.ts$/.test(path))
      .map((path) => join(root, path))
      .sort()
    this.#texts = new Map(files.map((path) => [path, readFileSync(path, 'utf8')]))
    this.#compiler = new API({ cwd: root })
    const folder = mkdtempSync(join(tmpdir(), 'holdfast-interface-'))
    try {
      const config = join(folder, 'tsconfig.json')
      const compilerOptions = { typeRoots: [join(root, 'node_modules/@types')] }
      writeFileSync(
        config,
        JSON.stringify({ extends: join(root, 'tsconfig.base.json'), compilerOptions, files }),
      )
      const project = this.#compiler.createSnapshot({ openProjects: [config] }).getConfiguredProject(config)!
      this.checker = project.checker
      this.program = project.program
    } finally {
      rmSync(folder, { recursive: true })
    }
  }

  files(workspace: Workspace): [path: string, text: string][] {
    return [...this.#texts].filter(([path]) => path.startsWith(join(this.root, workspaces[workspace])))
  }

  /** The file that declares an export. */
  fileOf(workspace: Workspace, name: string): string {
    const declaration = new RegExp(`^export (const|type|interface|(async )?function) ${name}\\b`, 'm')
    const found = this.files(workspace).filter(([, text]) => declaration.test(text))
    if (found.length > 1)
      throw new Error(`${name} must be unique, but is in ${found.map(([path]) => path).join(' and ')}.`)
    return found[0]?.[0] ?? missing(name)
  }

  async value<T>(workspace: Workspace, name: string): Promise<T> {
    return (await import(this.fileOf(workspace, name)))[name]
  }

  symbol(workspace: Workspace, name: string): TsSymbol {
    return this.exportsOf(this.fileOf(workspace, name)).get(name)!
  }

  exportsOf(file: string): Map<string, TsSymbol> {
    const source = this.program.getSourceFile(file)
    const module = source && this.checker.getSymbolAtLocation(source)
    const symbols = module ? this.checker.getExportsOfModule(module) : []
    return new Map(symbols.map((symbol) => [symbol.name, this.resolved(symbol)]))
  }

  /** Follows imports and re-exports to the declaration. */
  resolved(symbol: TsSymbol): TsSymbol {
    return symbol.flags & SymbolFlags.Alias ? this.checker.getAliasedSymbol(symbol) : symbol
  }

  [Symbol.dispose](): void {
    this.#compiler.close()
  }
}

function missing(name: string): never {
  throw new Error(`No file exports ${name}. If it was renamed, adapt public-interface/extract.`)
}

/** A syntax node and all nodes below it. */
export function descendants(node: Node, found: Node[] = []): Node[] {
  found.push(node)
  node.forEachChild((child) => void descendants(child, found))
  return found
}
