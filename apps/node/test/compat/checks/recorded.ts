import { expect } from 'vitest'
import type { RecordedQuery } from '../fixture.ts'
import type { FixtureNode } from '../fixture-node.ts'
import { storedFields } from '../stored-fields.ts'
import { corrected } from './corrections.ts'

/** Compares this version's result of a query with that of the release. It may have new fields. */
export function expectResult(
  version: string,
  { as, procedure, input, result }: RecordedQuery,
  now: unknown,
): void {
  expect
    .soft({ now: storedFields(now, procedure) }, `${procedure} ${JSON.stringify(input)} as ${as}`)
    .toMatchObject({ now: storedFields(corrected(version, procedure, result), procedure) })
}

/** Repeats a query. */
export async function expectRecorded(
  version: string,
  node: FixtureNode,
  token: string,
  query: RecordedQuery,
): Promise<void> {
  expectResult(version, query, await node.query(token, query.procedure, query.input))
}
