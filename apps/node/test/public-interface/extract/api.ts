/** Procedures, frames, access rules, settings, error codes and limits, from the contract. */
import type { Type } from 'typescript/sync'
import type { ZodType } from 'zod'
import { type Entry, type Item, item } from '../item.ts'
import { describeSchema } from './schemas.ts'
import type { Sources } from './sources.ts'
import type { Types } from './types.ts'
import { union } from './union.ts'

type Table<T> = Record<string, T>

const mapped = <T>(table: Table<T>, describe: (value: T, name: string) => Item): Entry[] =>
  Object.entries(table).map(([name, value]) => [name, describe(value, name)])

interface Router {
  _def: { procedures: Table<{ _def: { type: string; inputs: ZodType[] } }> }
}

export async function procedures(sources: Sources, types: Types): Promise<Item> {
  const { checker } = sources
  const router = await sources.value<Router>('api', 'appRouter')
  const routerType = checker.getTypeOfSymbol(sources.symbol('api', 'appRouter'))!
  const field = (type: Type, name: string) => checker.getTypeOfSymbol(checker.getPropertyOfType(type, name)!)!
  const record = ['_def', 'record'].reduce(field, routerType)
  const entries = mapped(router._def.procedures, ({ _def: { type, inputs } }, path) => {
    const output = [...path.split('.'), '_def', '$types', 'output'].reduce(field, record)
    const input = inputs.map((schema, index): Entry => [`input${index || ''}`, describeSchema(schema)])
    return item([type], [...input, ['output', types.describe(output)]])
  })
  return item([], entries)
}

export async function frames(sources: Sources, types: Types): Promise<Item> {
  const client = mapped(await sources.value<Table<ZodType>>('api', 'clientFrames'), (schema) =>
    item([], [['input', describeSchema(schema)]]),
  )
  const type = sources.checker.getDeclaredTypeOfSymbol(sources.symbol('api', 'ServerFrame'))
  const shapes = (type.isUnionType() ? type.getTypes()! : [type]).map((member) => types.describe(member))
  const tagsOf = (shape: Item) => shape.children.get('.t')!.traits
  const server = shapes.flatMap(tagsOf).map((tag): Entry => {
    const output = union(shapes.filter((shape) => tagsOf(shape).includes(tag)))
    return [JSON.parse(tag), item([], [['output', output]])]
  })
  return item(
    [],
    [
      ['client', item([], client)],
      ['server', item([], server)],
    ],
  )
}

/** The callers of each procedure and frame. A caller who has to re-authenticate is not `unattended`. */
export async function access(sources: Sources): Promise<Item> {
  const roles = await sources.value<string[]>('api', 'roles')
  const allowed = await sources.value<(action: string, role: string | null) => boolean>('api', 'allowed')
  const tokens = await sources.value<Table<Set<string>>>('api', 'programActions')
  const needsProof = await sources.value<(action: string, input: object) => unknown>('api', 'needsProof')
  const entries = mapped(await sources.value<Table<unknown>>('api', 'policy'), (_, action) =>
    item([
      ...roles.filter((role) => allowed(action, role)),
      ...(allowed(action, null) ? ['anonymous'] : []),
      ...Object.keys(tokens).flatMap((ability) => (tokens[ability]!.has(action) ? [`token:${ability}`] : [])),
      ...(needsProof(action, {}) ? [] : ['unattended']),
    ]),
  )
  return item([], entries)
}

export async function settings(sources: Sources): Promise<Item> {
  const variableName = await sources.value<(key: string) => string>('node', 'variableName')
  const keys = await sources.value<string[]>('node', 'configKeys')
  return item(
    [],
    [
      ['node', describeSchema(await sources.value('node', 'configSchema'))],
      ['facility', describeSchema(await sources.value('api', 'settingsUpdate'))],
      [
        'environment',
        item(
          [],
          keys.map((key) => [variableName(key), item()]),
        ),
      ],
    ],
  )
}

export async function errors(sources: Sources): Promise<Item> {
  const statuses = await sources.value<Table<number>>('api', 'errorStatus')
  const closeCodes = await sources.value<Table<number>>('api', 'closeCodes')
  return item(
    [],
    [
      [
        'code',
        item(
          [],
          mapped(statuses, (status) => item([`status=${status}`])),
        ),
      ],
      [
        'close',
        item(
          [],
          mapped(closeCodes, (code) => item([`code=${code}`])),
        ),
      ],
    ],
  )
}

/** Tuning of the log and the HTTP server, which no request has to stay within. Every other number is public. */
const tuning =
  /^limits (logQueue|batch)|^httpBounds (\w+Ms|ui|answer|backlog|cut|downloadChunk|(un)?joined|refused|tinyPieceBytes)/

export async function limits(sources: Sources): Promise<Item> {
  const describe = (value: unknown, path: string): Item | undefined => {
    if (tuning.test(path)) return undefined
    if (typeof value === 'number') return item([`${/Min[A-Z]/.test(path) ? 'min' : 'max'}=${value}`])
    if (typeof value !== 'object' || value === null) return undefined
    const children = Object.entries(value).flatMap(([name, each]): Entry[] => {
      const child = describe(each, `${path} ${name}`.trimStart())
      return child ? [[name, child]] : []
    })
    return item([], children)
  }
  const tables = {
    limits: await sources.value('api', 'limits'),
    rates: await sources.value('api', 'rates'),
    shares: await sources.value('api', 'shares'),
    httpBounds: await sources.value('node', 'httpBounds'),
  }
  return describe(tables, '')!
}
