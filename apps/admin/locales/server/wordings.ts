/**
 * Lists the texts that an expression in the server's source can evaluate to. It follows constants, conditions, tables and calls,
 * so that translators get whole sentences. Any other value becomes a placeholder.
 */
import { readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { type NodePath, traverse, type types } from '@babel/core'
import { parseSource } from '../parse.ts'

/** Marks a name, a number or other text that must stay as it is. */
export const valueMark = '\uE000'
/** Marks a nested message, such as the cause of a failure. */
export const reasonMark = '\uE001'
const reasonName =
  /(message|reason|problem|cause|why|failure|refused|remedy)(Of)?$|^(noun|withoutFiles|role|loss|reasons\.join)$/i
const maxDepth = 24

interface Wording {
  text: string
  /** The outcome of each condition, by its source, so that "1 file" is not combined with "were". */
  choices: Record<string, boolean>
}

interface Context {
  depth: number
  /** The wanted position, for `const [a, b] = …`. */
  element?: number | undefined
  /** The arguments of the calls being followed, by parameter. */
  args: ReadonlyMap<types.Node, () => Wording[]>
}

const modules = new Map<string, NodePath>()
const origins = new WeakMap<types.Node, { file: string; source: string }>()

export function parseModule(file: string, source: string): NodePath {
  const programs: NodePath[] = []
  traverse(parseSource(source, file), {
    Program(path) {
      programs.push(path)
      origins.set(path.node, { file, source })
      path.stop()
    },
  })
  return programs[0] as NodePath
}

export function moduleAt(file: string): NodePath {
  const program = modules.get(file) ?? parseModule(file, readFileSync(file, 'utf8'))
  modules.set(file, program)
  return program
}

export const child = (path: NodePath, key: string) => path.get(key) as NodePath
export const children = (path: NodePath, key: string) => path.get(key) as NodePath[]
const originOf = (path: NodePath) => origins.get(path.scope.getProgramParent().block)
export const codeOf = (path: NodePath): string =>
  originOf(path)?.source.slice(path.node.start ?? 0, path.node.end ?? 0) ?? ''

/** The initial value, function or parameter that a name refers to. */
function definitionOf(path: NodePath): NodePath | undefined {
  if (path.type === 'MemberExpression' && child(path, 'object').isThisExpression()) {
    const body = path.findParent((each) => each.isClassBody())
    const name = codeOf(child(path, 'property'))
    return (body ? children(body, 'body') : []).find(
      (member) => member.isMethod() && codeOf(child(member, 'key')) === name,
    )
  }
  if (path.node.type !== 'Identifier') return undefined
  const { name } = path.node
  let binding = path.scope.getBinding(name)
  const declaration = binding?.path.parent
  if (declaration?.type === 'ImportDeclaration') {
    if (!declaration.source.value.startsWith('.')) return undefined
    const file = join(dirname(originOf(path)?.file ?? ''), declaration.source.value)
    binding = moduleAt(file).scope.getBinding(name)
  }
  if (!binding?.constant) return undefined
  const { node } = binding.path
  if (node.type !== 'VariableDeclarator') return binding.path
  return node.id.type === 'Identifier' && node.init ? child(binding.path, 'init') : undefined
}

const only = (text: string): Wording[] => [{ text, choices: {} }]

const concat = (heads: Wording[], tails: Wording[]): Wording[] =>
  heads.flatMap((head) =>
    tails
      .filter(({ choices }) => Object.entries(choices).every(([test, is]) => head.choices[test] !== !is))
      .map((tail) => ({ text: head.text + tail.text, choices: { ...head.choices, ...tail.choices } })),
  )

const placeholder = (path: NodePath): Wording[] =>
  only(
    reasonName.test(codeOf(path.isCallExpression() ? child(path, 'callee') : path)) ? reasonMark : valueMark,
  )

/** A part without words, such as a formatted time, is 1 placeholder. */
function partOf(path: NodePath, context: Context): Wording[] {
  const found = evaluate(path, context)
  return found.some(({ text }) => /[a-z]{2}|^s?$|\uE001/.test(text)) ? found : placeholder(path)
}

function resultsOf(callee: NodePath, context: Context): Wording[] {
  const body = child(callee, 'body')
  if (body.type !== 'BlockStatement') return evaluate(body, context)
  const results: Wording[] = []
  body.traverse({
    ReturnStatement(statement) {
      if (statement.node.argument && statement.getFunctionParent()?.node === callee.node)
        results.push(...evaluate(child(statement, 'argument'), context))
    },
  })
  return results
}

/** The arguments that the calls in the same file pass for a parameter. */
function passedTo(parameter: NodePath, context: Context): Wording[] {
  const found: Wording[] = []
  parameter.scope.getProgramParent().path.traverse({
    CallExpression(call) {
      const callee = child(call, 'callee')
      if (call.scope.getBinding(codeOf(callee))?.kind === 'module') return
      const argument = children(call, 'arguments')[Number(parameter.key)]
      if (argument && definitionOf(callee)?.node === parameter.parent)
        found.push(...evaluate(argument, context))
    },
  })
  return found
}

const withoutType = (path: NodePath): NodePath =>
  /^TS(As|Satisfies)Expression$/.test(path.type) ? withoutType(child(path, 'expression')) : path

function evaluate(expression: NodePath, { depth, args, element }: Context): Wording[] {
  const path = withoutType(expression)
  if (depth > maxDepth) return placeholder(path)
  const context = { depth: depth + 1, args, element }
  const at = (key: string) => evaluate(child(path, key), context)
  const { node } = path
  switch (node.type) {
    case 'NullLiteral':
      return []
    case 'StringLiteral':
      return only(node.value)
    case 'TemplateLiteral':
      return node.quasis.reduce((heads, { value }, index) => {
        const part = children(path, 'expressions')[index]
        return concat(concat(heads, only(value.cooked ?? '')), part ? partOf(part, context) : only(''))
      }, only(''))
    case 'BinaryExpression':
      return node.operator === '+' ? concat(at('left'), at('right')) : only(valueMark)
    case 'LogicalExpression':
      // A substitute for a missing name is a value too.
      if (node.operator === '??' && /^'([A-Z][a-z]+)?'$/.test(codeOf(child(path, 'right')))) return at('left')
      return node.operator === '&&' ? at('right') : [...at('left'), ...at('right')]
    case 'ConditionalExpression': {
      const when = (is: boolean) => [{ text: '', choices: { [codeOf(child(path, 'test'))]: is } }]
      return [...concat(when(true), at('consequent')), ...concat(when(false), at('alternate'))]
    }
    case 'ArrowFunctionExpression':
    case 'FunctionDeclaration':
    case 'ClassMethod':
    case 'ClassPrivateMethod':
      return resultsOf(path, context)
    case 'ObjectExpression':
      return children(path, 'properties').flatMap((cell) => evaluate(cell, context))
    case 'ObjectProperty':
      return at('value')
    case 'ArrayExpression': {
      const item = children(path, 'elements')[element ?? -1]
      return item ? evaluate(item, { depth, args }) : placeholder(path)
    }
    case 'Identifier': {
      const { path: declarator, identifier } = path.scope.getBinding(node.name) ?? {}
      if (
        declarator?.isVariableDeclarator() &&
        declarator.node.id.type === 'ArrayPattern' &&
        declarator.node.init
      )
        return partOf(child(declarator, 'init'), {
          ...context,
          element: declarator.node.id.elements.indexOf(identifier ?? null),
        })
      const definition = definitionOf(path)
      if (definition === undefined) return placeholder(path)
      const found =
        definition.listKey !== 'params'
          ? evaluate(definition, context)
          : definition.type === 'Identifier'
            ? (args.get(definition.node)?.() ?? passedTo(definition, context))
            : []
      return found.every(({ text }) => text === valueMark) ? placeholder(path) : found
    }
    case 'MemberExpression': {
      const table = withoutType(definitionOf(child(path, 'object')) ?? child(path, 'object'))
      const cells = (table.type === 'ObjectExpression' ? children(table, 'properties') : []).filter(
        (cell) =>
          cell.isObjectProperty() &&
          (node.computed || codeOf(child(cell, 'key')) === codeOf(child(path, 'property'))),
      )
      return cells.length > 0 ? cells.flatMap((cell) => evaluate(cell, context)) : placeholder(path)
    }
    case 'CallExpression': {
      const name = codeOf(child(path, 'callee'))
      // Of a list of optional clauses, each is translated if it stands alone.
      if (/^\[.*\]\s*\.filter\(Boolean\)\s*\.join$/s.test(name))
        return children(path, 'callee.object.callee.object.elements').flatMap((each) =>
          evaluate(each, context),
        )
      if (name === 'oneLine') return at('arguments.0')
      if (name === 'sentence')
        return at('arguments.0').map((each) => ({
          ...each,
          text: each.text === valueMark ? `${reasonMark}.` : each.text.replace(/\.?$/, '.'),
        }))
      const callee = definitionOf(child(path, 'callee'))
      if (!callee?.isFunction()) return placeholder(path)
      const passed = new Map(args)
      children(path, 'arguments').forEach((argument, index) => {
        const parameter = callee.node.params[index]
        if (parameter) passed.set(parameter, () => evaluate(argument, context))
      })
      return resultsOf(callee, { ...context, args: passed }).map(({ text }) => ({ text, choices: {} }))
    }
    default:
      return placeholder(path)
  }
}

export const wordingsOf = (path: NodePath): string[] => [
  ...new Set(evaluate(path, { depth: 0, args: new Map() }).map(({ text }) => text)),
]
