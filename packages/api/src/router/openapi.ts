/** The public procedures as an OpenAPI 3.1 document, made from the routers, the schemas of their inputs and the types of their results. */
import * as z from 'zod'
import { errorStatus } from '../contract/errors.ts'
import { type Action, allowed, policy } from '../contract/policy.ts'
import { publicProcedures } from '../contract/public-api.ts'
import { appRouter } from './router.ts'

interface Procedure {
  _def: { type: 'query' | 'mutation'; inputs: readonly z.ZodType[] }
}
const procedures = Object.entries(appRouter._def.procedures as unknown as Record<string, Procedure>)

/** Those that one request can call, by their path; what needs no session is for browsers and nodes. */
export const procedureKinds: ReadonlyMap<string, 'query' | 'mutation'> = new Map(
  procedures.flatMap(([path, { _def }]) => (allowed(path, null) ? [] : [[path, _def.type]])),
)

/** The public ones among them. */
export const describedProcedures: readonly string[] = [...procedureKinds.keys()].filter((path) =>
  publicProcedures.has(path),
)

const json = (schema: object) => ({ content: { 'application/json': { schema } } })

/** JSON Schemas, as `scripts/lib/result-schemas.mjs` reads them from the types. */
export interface ResultSchemas {
  /** By procedure. */
  results: Record<string, object>
  /** What several of them have, by name. */
  schemas: Record<string, object>
}

const description = `Each procedure takes JSON input and returns \`{"result": …}\` or an error. Times are milliseconds since the Unix epoch. Later
versions may return additional fields and values; ignore those that you do not recognise. Procedures that are not listed here are internal and
may change in any release.`

/** @param version of the node */
export function openApi(version: string, { results, schemas }: ResultSchemas): object {
  const paths = procedures.flatMap(([path, { _def }]) => {
    if (!describedProcedures.includes(path)) return []
    const [input] = _def.inputs
    const { who } = policy[path as Action]
    const operation = {
      operationId: path,
      tags: [path.split('.')[0]],
      description: who === 'session' ? 'For any signed-in user.' : `For ${[who].flat().join(', ')}.`,
      ...(input && {
        requestBody: { required: !input.safeParse(undefined).success, ...json(schemaOf(input)) },
      }),
      responses: {
        200: {
          description: 'Success.',
          ...json({ type: 'object', required: ['result'], properties: { result: results[path] } }),
        },
        default: { description: 'Error.', ...json({ $ref: '#/components/schemas/Refusal' }) },
      },
    }
    return [[`/${path}`, { post: operation }]]
  })
  return {
    openapi: '3.1.0',
    info: { title: 'Holdfast', version, description },
    servers: [{ url: '/api/v1' }],
    security: [{ token: [] }],
    paths: Object.fromEntries(paths),
    components: {
      securitySchemes: { token: { type: 'http', scheme: 'bearer' } },
      schemas: {
        ...schemas,
        Refusal: {
          type: 'object',
          required: ['code', 'message'],
          properties: { code: { enum: Object.keys(errorStatus) }, message: { type: 'string' } },
        },
      },
    },
  }
}

function schemaOf(input: z.ZodType): object {
  const { $schema: _, ...schema } = z.toJSONSchema(input, { io: 'input', unrepresentable: 'any' })
  return schema
}
