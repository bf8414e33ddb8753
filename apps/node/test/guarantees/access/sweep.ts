/** Calls every query of the API with generic arguments, so that a wrong row in the coverage table shows as a leak. */
import { appRouter } from '@holdfast/api/router/router'
import type * as z from 'zod'
import { notSwept, sweptRoutes } from './coverage.ts'
import { deviceChannel, type Facility, programs, staff } from './facility.ts'
import { searchWord } from './message-operations.ts'
import { call, type Probe, request } from './probes.ts'

type Procedures = Record<string, { _def: { type: string; inputs: z.ZodType[] } }>
const procedures = appRouter._def.procedures as unknown as Procedures

export const queries = Object.keys(procedures).filter((name) => procedures[name]?._def.type === 'query')

const plain = {
  text: searchWord,
  range: 'hour',
  version: 1,
  program: programs.device,
  source: programs.device,
  role: `duty-${deviceChannel}`,
}

/** The distinct inputs that the query's schema makes of the candidates. Without arguments, it has 1 empty input. */
export function inputsOf(query: string, candidates: readonly object[]): object[] {
  const [schema] = procedures[query]?._def.inputs ?? []
  if (schema === undefined) return [{}]
  const accepted = [{}, ...candidates.map((each) => ({ ...plain, ...each }))].flatMap((candidate) => {
    const { success, data } = schema.safeParse(candidate)
    return success ? [[JSON.stringify(data), candidate] as const] : []
  })
  return [...new Map(accepted).values()]
}

const withoutAudited = ({ audited }: Facility, text: string): string =>
  audited.reduce((rest, marker) => rest.replaceAll(marker, ''), text)

export const sweep: Probe = {
  uses: 'token',
  async read(reader) {
    const { facility } = reader
    const { messages } = facility.model
    const samples = [
      messages[0],
      messages.findLast(({ file }) => file),
      messages.findLast(({ alarm }) => alarm),
    ]
    const candidates = samples.flatMap((message) => {
      if (message === undefined) return []
      const channel = facility.id(message.channel)
      return [
        {
          channel,
          authorsOf: channel,
          seq: message.seq,
          seqs: [message.seq],
          people: [facility.id(staff.owner)],
          id: message.file ?? (message.alarm ? facility.id(message.sender) : channel),
        },
      ]
    })
    let text = ''
    for (const query of queries.filter((name) => !notSwept.includes(name)))
      for (const input of inputsOf(query, candidates)) {
        const response = await call(reader, query, input)
        text += query.startsWith('audit.') ? withoutAudited(facility, response) : response
      }
    for (const path of sweptRoutes) text += await request(reader, path)
    return text
  },
  expects: () => [],
}
