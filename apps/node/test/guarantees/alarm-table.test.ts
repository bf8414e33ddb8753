import { expect, test } from 'vitest'
import { equipmentCases } from './table/equipment-cases.ts'
import { lostSignalCases } from './table/lost-signal-cases.ts'
import { outageRingCases } from './table/outage-ring-cases.ts'
import { ownerCases } from './table/owner-cases.ts'
import { playTable } from './table/play-table.ts'
import { presetCases } from './table/preset-cases.ts'
import { protocolCases } from './table/protocol-cases.ts'
import { repeatCases } from './table/repeat-cases.ts'
import { staffCases } from './table/staff-cases.ts'
import { unreadableCases } from './table/unreadable-cases.ts'
import { webhookCases } from './table/webhook-cases.ts'
import { wordingCases } from './table/wording-cases.ts'

/** A pattern for the IDs of the cases to play; default: all. */
const selected = new RegExp(process.env.TEST_CASES ?? '')
/** A hang guard. */
const timeout = 1_800_000

test('the alarm table has no missed and no needless ring', { timeout }, async () => {
  const cases = [
    ...protocolCases,
    ...webhookCases,
    ...unreadableCases,
    ...equipmentCases,
    ...repeatCases,
    ...staffCases,
    ...lostSignalCases,
    ...outageRingCases,
    ...ownerCases,
    ...presetCases,
    ...wordingCases,
  ].filter(({ id }) => selected.test(id))
  const { mustRing, mustBeQuiet, missed, needless, errors } = await playTable(cases)
  const summary = `${cases.length} cases: ${mustRing} steps must ring and ${mustBeQuiet} must be quiet; ${missed.length} missed, ${needless.length} needless, ${errors.length} failed actions`
  console.log(summary)
  expect({ missed, needless, errors }, summary).toEqual({ missed: [], needless: [], errors: [] })
  expect(mustRing).toBeGreaterThan(0)
})
