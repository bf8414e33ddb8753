/** HTTP routes and metric names. Neither has a table in the code, so both are read from the sources. */
import {
  isBinaryExpression,
  isCallExpression,
  isCaseClause,
  isPropertyAssignment,
  isStringLiteral,
  type Node,
  SyntaxKind,
} from 'typescript/ast'
import { type Item, item } from '../item.ts'
import { descendants, type Sources } from './sources.ts'

const named = (names: string[]): Item =>
  item(
    [],
    names.map((name) => [name, item()]),
  )

/** Every constant path that the HTTP layer compares or looks up. The browser UI's files are not public. */
export function routes(sources: Sources): Item {
  const compared = sources
    .files('node')
    .filter(([path]) => path.includes('/src/http/') && !/\bui\b[^/]*$/.test(path))
    .flatMap(([path]) => descendants(sources.program.getSourceFile(path)!).flatMap(operands))
  const values = compared.map((node) => {
    if (isStringLiteral(node)) return node.text
    const type = sources.checker.getTypeAtLocation(node)
    return type?.isStringLiteralType() ? type.value : ''
  })
  return named(values.filter((value) => /^\/(?!trpc\/.)[\w.]/.test(value)))
}

function operands(node: Node): readonly Node[] {
  if (isCaseClause(node)) return [node.expression]
  if (isPropertyAssignment(node) && isStringLiteral(node.name)) return [node.name]
  if (isCallExpression(node) && node.expression.getText().endsWith('.startsWith')) return node.arguments
  const equality = [SyntaxKind.EqualsEqualsEqualsToken, SyntaxKind.ExclamationEqualsEqualsToken]
  return isBinaryExpression(node) && equality.includes(node.operatorToken.kind) ? [node.right] : []
}

export function metrics(sources: Sources): Item {
  const declared = /(?:'|# TYPE )(holdfast_[a-z0-9_]+)[' ]/g
  return named(sources.files('node').flatMap(([, text]) => [...text.matchAll(declared)].map((m) => m[1]!)))
}
