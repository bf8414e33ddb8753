/** The types that a command passes to `printJson` and `printRows`, in any function that its action reaches. */
import {
  type CallExpression,
  isCallExpression,
  isIdentifier,
  isPropertyAccessExpression,
  type Node,
} from 'typescript/ast'
import { SymbolFlags } from 'typescript/sync'
import type { Item } from '../item.ts'
import { descendants, type Sources } from './sources.ts'
import type { Types } from './types.ts'
import { union } from './union.ts'

/** Line and column count from 1. */
export interface Position {
  file: string
  line: number
  column: number
}

const followed = SymbolFlags.Function | SymbolFlags.Variable | SymbolFlags.Class

export class JsonOutput {
  readonly #sources: Sources
  readonly #types: Types
  readonly #scanned = new Map<Node, { printed: Item[]; uses: Node[] }>()

  constructor(sources: Sources, types: Types) {
    this.#sources = sources
    this.#types = types
  }

  /** @param position of the command's `.action()` call */
  of({ file, line, column }: Position): Item | undefined {
    const source = this.#sources.program.getSourceFile(file)!
    const offset = source.getPositionOfLineAndCharacter(line - 1, column - 1)
    const call = descendants(source)
      .filter(isCallExpression)
      .find(
        ({ expression }) => isPropertyAccessExpression(expression) && expression.name.getStart() === offset,
      )
    if (!call) throw new Error(`Found no .action() call at ${file}:${line}.`)
    const reached = new Set<Node>(call.arguments)
    for (const node of reached) for (const used of this.#scan(node).uses) reached.add(used)
    const printed = [...reached].flatMap((node) => this.#scan(node).printed)
    return printed.length > 0 ? union(printed) : undefined
  }

  #scan(node: Node): { printed: Item[]; uses: Node[] } {
    const known = this.#scanned.get(node)
    if (known) return known
    const nodes = descendants(node)
    const names = nodes.filter(isIdentifier).filter(({ text }) => !/^print(Json|Rows)$/.test(text))
    const uses = [...new Set(this.#sources.checker.getSymbolAtLocation(names))]
      .flatMap((symbol) => (symbol ? [this.#sources.resolved(symbol)] : []))
      .flatMap(({ flags, valueDeclaration }) =>
        flags & followed && valueDeclaration?.path.includes('/src/cli/') ? [valueDeclaration.resolve()!] : [],
      )
    const scanned = { printed: nodes.filter(isCallExpression).flatMap((call) => this.#printedBy(call)), uses }
    this.#scanned.set(node, scanned)
    return scanned
  }

  #printedBy({ expression, arguments: [value, options] }: CallExpression): Item[] {
    const name = isIdentifier(expression) ? expression.text : ''
    const hasJsonRows = name === 'printRows' && options && /\bjson\b(?!: false)/.test(options.getText())
    if (!value || (name !== 'printJson' && !hasJsonRows)) return []
    const shape = this.#types.describe(this.#sources.checker.getTypeAtLocation(value)!)
    if (!hasJsonRows) return [shape]
    const lists = shape.children.has('[]') ? [shape] : [...shape.children.values()]
    return lists.flatMap((list) => list.children.get('[]') ?? [])
  }
}
