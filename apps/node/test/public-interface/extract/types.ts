/** The shape of a TypeScript type. Names of the project's own types are left out, so they can change. */
import {
  type Checker,
  type Signature,
  SignatureKind,
  SymbolFlags,
  type Symbol as TsSymbol,
  type Type,
  TypeFlags,
  type TypeReference,
} from 'typescript/sync'
import { type Entry, type Item, item, literal, optional } from '../item.ts'
import { union } from './union.ts'

const primitives = [
  [TypeFlags.Any | TypeFlags.Unknown, 'any'],
  [TypeFlags.Null, 'null'],
  [TypeFlags.StringLike, 'string'],
  [TypeFlags.NumberLike, 'number'],
  [TypeFlags.BigIntLike, 'bigint'],
  [TypeFlags.ESSymbolLike, 'symbol'],
  [TypeFlags.NonPrimitive, 'object'],
] as const

/** Library types whose type arguments carry the data. */
const containers = /^(Promise|(Async)?(Iterable|Generator|IterableIterator)|(Readonly)?(Map|Set))$/

export class Types {
  readonly #checker: Checker
  readonly #known = new Map<number, Item>()
  readonly #open = new Set<number>()
  #cycles = 0

  constructor(checker: Checker) {
    this.#checker = checker
  }

  describe(type: Type): Item {
    const known = this.#known.get(type.id)
    if (known) return known
    if (this.#open.has(type.id)) {
      this.#cycles++
      return item(['object'])
    }
    const cycles = this.#cycles
    this.#open.add(type.id)
    const shape = this.#shapeOf(type)
    this.#open.delete(type.id)
    // Where a cycle is cut depends on where it was entered.
    if (cycles === this.#cycles) this.#known.set(type.id, shape)
    return shape
  }

  ofSymbol(symbol: TsSymbol): Item {
    return this.describe(this.#checker.getTypeOfSymbol(symbol)!)
  }

  /** Public properties by name; a well-known symbol loses the compiler's id. */
  properties(type: Type): [string, TsSymbol][] {
    return this.#checker
      .getPropertiesOfType(type)
      .filter(({ name }) => !/^(__)?#|^(prototype|stackTraceLimit)$/.test(name))
      .map((symbol) => [`.${symbol.name.replace(/^__(@\w+)@\d+$/, '$1')}`, symbol])
  }

  #shapeOf(type: Type): Item {
    const checker = this.#checker
    if (type.isErrorType()) throw new Error('The sources have type errors; `npm run typecheck` lists them.')
    if (type.isUnionType()) return union(type.getTypes()!.map((member) => this.describe(member)))
    if (type.isLiteralType()) return item([literal(type.value)])
    if (type.flags & TypeFlags.Undefined) return item(['optional'])
    if (type.flags & TypeFlags.Never) return item()
    // A program cannot rely on the absence of a result.
    if (type.flags & TypeFlags.Void) return item(['any'])
    const primitive = primitives.find(([flags]) => type.flags & flags)
    if (primitive) return item([primitive[1]])
    if (type.flags & TypeFlags.Instantiable) {
      const constraint = checker.getBaseConstraintOfType(type)
      return constraint && constraint.id !== type.id ? this.describe(constraint) : item(['any'])
    }
    const elements = () => checker.getTypeArguments(type as TypeReference).map((each) => this.describe(each))
    if (checker.isTupleType(type))
      return item(
        ['array'],
        elements().map((element, index) => [`[${index}]`, element]),
      )
    if (checker.isArrayType(type)) return item(['array'], [['[]', elements()[0]!]])
    const library = libraryName(type)
    if (library === undefined) return this.#objectOf(type)
    if (!containers.test(library)) return item([library])
    const data = elements().slice(0, library.endsWith('Map') ? 2 : 1)
    const name = library.replace('Readonly', '').replace(/Generator|IterableIterator/, 'Iterable')
    return item(
      [name],
      data.map((element, index) => [`[${index}]`, element]),
    )
  }

  #objectOf(type: Type): Item {
    const checker = this.#checker
    const properties = this.properties(type)
    // The typed API client would repeat every procedure.
    if (properties.some(([name]) => name === '.@untypedClientSymbol')) return item(['TRPCClient'])
    const fields = properties
      .filter(([, symbol]) => !(symbol.flags & SymbolFlags.Method && isFromLibrary(symbol)))
      .map(([name, symbol]): Entry => {
        return [name, optional(this.ofSymbol(symbol), (symbol.flags & SymbolFlags.Optional) !== 0)]
      })
      // The compiler adds `field?: undefined` to the members of a union that lack the field.
      .filter(([, shape]) => shape.traits.join() !== 'optional')
    const [index] = checker.getIndexInfosOfType(type)
    if (index) fields.push(['{}', this.describe(index.valueType)])
    const signatures = [SignatureKind.Call, SignatureKind.Construct].flatMap((kind) =>
      checker.getSignaturesOfType(type, kind),
    )
    const isInstance = ((type.getSymbol()?.flags ?? 0) & SymbolFlags.Class) !== 0
    if (signatures.length === 0) return item(isInstance ? ['object', 'instance'] : ['object'], fields)
    return union(signatures.map((signature) => item(['function'], [...fields, ...this.#callOf(signature)])))
  }

  #callOf(signature: Signature): Entry[] {
    const parameters = signature.getParameters().map((parameter, index): Entry => {
      const declaration = parameter.valueDeclaration?.resolve() as Record<string, unknown> | undefined
      const isOptional = ['initializer', 'questionToken', 'dotDotDotToken'].some((key) => declaration?.[key])
      return [`(${index + 1})`, optional(this.ofSymbol(parameter), isOptional)]
    })
    return [...parameters, ['()', this.describe(this.#checker.getReturnTypeOfSignature(signature)!)]]
  }
}

const isFromLibrary = ({ declarations }: TsSymbol): boolean =>
  declarations.length > 0 && declarations.every(({ path }) => /\.d\.[cm]?ts$/.test(path))

/** The name of a class or interface of the platform or a dependency, whose members are not Holdfast's promise. */
function libraryName(type: Type): string | undefined {
  if (type.isIntersectionType()) return type.getTypes()!.map(libraryName).find(Boolean)
  const symbol = type.getSymbol()
  const isNamed = symbol && symbol.flags & (SymbolFlags.Class | SymbolFlags.Interface | SymbolFlags.Function)
  return isNamed && isFromLibrary(symbol) ? symbol.name : undefined
}
