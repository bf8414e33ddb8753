import { expect } from 'vitest'
import type { RecordedQuery } from '../fixture.ts'
import type { FixtureNode } from '../fixture-node.ts'
import { storedFields } from '../stored-fields.ts'
import { corrected } from './corrections.ts'

/** Repeats a query. Its result may have new fields. */
export async function expectRecorded(
  node: FixtureNode,
  token: string,
  { as, procedure, input, result }: RecordedQuery,
): Promise<void> {
  const now = await node.query(token, procedure, input)
  expect
    .soft({ now: storedFields(now, procedure) }, `${procedure} ${JSON.stringify(input)} as ${as}`)
    .toMatchObject({ now: storedFields(corrected(procedure, result), procedure) })
}
