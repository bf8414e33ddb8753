// What the procedures answer, as JSON Schema: read from the types by which the compiler checks the code, with their comments.
import { join } from 'node:path'
import { API, SymbolFlags, TypeFlags } from 'typescript/sync'

const { Any, BooleanLiteral, Null, NumberLike, StringLike, Undefined, Unknown, Void } = TypeFlags

/**
 * @param root the checkout
 * @param wanted names of procedures
 * @returns `results`: a schema for each of them · `schemas`: those of types that have a name, by it
 */
export function resultSchemas(root, wanted) {
  const api = new API({ cwd: root })
  try {
    const config = join(root, 'scripts/lib/result-schemas.tsconfig.json')
    const { program, checker } = api.createSnapshot({ openProjects: [config] }).getConfiguredProject(config)
    const module = checker.getSymbolAtLocation(
      program.getSourceFile(join(root, 'packages/api/src/router/router.ts')),
    )
    const router = checker.getTypeOfSymbol(checker.getMemberInModuleExports(module, 'appRouter'))
    const { schemas, schemaOf } = reader(checker)
    const outputOf = (name) =>
      ['_def', 'record', ...name.split('.'), '_def', '$types', 'output'].reduce(
        (type, field) => checker.getTypeOfSymbol(checker.getPropertyOfType(type, field)),
        router,
      )
    return { results: Object.fromEntries(wanted.map((name) => [name, schemaOf(outputOf(name))])), schemas }
  } finally {
    api.close()
  }
}

function reader(checker) {
  const schemas = {}
  /** Ids of the types that have a name, by it. */
  const named = new Map()
  const described = (symbol, schema) => {
    const description = symbol.getDocumentationComment(checker)
    return description === '' ? schema : { description, ...schema }
  }

  function schemaOf(type) {
    if (type.isErrorType()) throw new Error('the API has type errors: run npm run typecheck to list them')
    if (type.isUnionType()) return unionOf(type.getTypes().filter(({ flags }) => !(flags & Undefined)))
    if (type.isLiteralType()) return { enum: [type.value] }
    if (type.flags & (Any | Unknown)) return {}
    if (type.flags & (Null | Void)) return { type: 'null' }
    if (type.flags & StringLike) return { type: 'string' }
    if (type.flags & NumberLike) return { type: 'number' }
    if (checker.isTupleType(type))
      return { type: 'array', prefixItems: checker.getTypeArguments(type).map(schemaOf) }
    if (checker.isArrayType(type))
      return { type: 'array', items: schemaOf(checker.getTypeArguments(type)[0]) }
    const symbol = type.getAliasSymbol() ?? (type.isClassOrInterface() ? type.getSymbol() : undefined)
    if (symbol === undefined || type.getAliasTypeArguments().length > 0) return objectOf(type)
    const { name } = symbol
    if (!named.has(name)) {
      named.set(name, type.id)
      schemas[name] = described(symbol, objectOf(type))
    }
    if (named.get(name) !== type.id) throw new Error(`2 result types are named ${name}: rename one`)
    return { $ref: `#/components/schemas/${name}` }
  }

  function unionOf(types) {
    const isBoolean = types.filter(({ flags }) => flags & BooleanLiteral).length === 2
    const isValue = (type) => type.isLiteralType() && !(isBoolean && type.flags & BooleanLiteral)
    const values = types.filter(isValue).map(({ value }) => value)
    const all = [
      ...(values.length > 0 ? [{ enum: values }] : []),
      ...(isBoolean ? [{ type: 'boolean' }] : []),
      ...types.filter((type) => !type.isLiteralType()).map(schemaOf),
    ]
    return all.length === 1 ? all[0] : { anyOf: all }
  }

  function objectOf(type) {
    const fields = checker.getPropertiesOfType(type)
    const required = fields.filter(({ flags }) => !(flags & SymbolFlags.Optional))
    const [index] = checker.getIndexInfosOfType(type)
    return {
      type: 'object',
      required: required.map(({ name }) => name),
      properties: Object.fromEntries(
        fields.map((field) => [field.name, described(field, schemaOf(checker.getTypeOfSymbol(field)))]),
      ),
      ...(index && { additionalProperties: schemaOf(index.valueType) }),
    }
  }

  return { schemas, schemaOf }
}
