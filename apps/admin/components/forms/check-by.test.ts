import { edgeScope } from '@holdfast/api/contract/edges'
import { groupCreate } from '@holdfast/api/contract/groups'
import { nodeSettingsSchema, settingsUpdate } from '@holdfast/api/contract/settings'
import type { FieldValues } from 'react-hook-form'
import { expect, test } from 'vitest'
import type { ZodType } from 'zod'
import { checkBy, faultsOutOfSight } from './check-by.ts'

async function errorsOf<Values extends FieldValues>(schema: ZodType<unknown, Values>, values: Values) {
  const { errors } = await checkBy(schema)(values, undefined, {
    fields: {},
    shouldUseNativeValidation: false,
  })
  return Object.fromEntries(
    Object.entries(errors).map(([name, error]) => [name, (error as { message: string }).message]),
  )
}

test('each field says in a sentence what the contract has against it', async () => {
  expect(await errorsOf(settingsUpdate, { version: 0, sessionDays: 0, lockoutAttempts: Number.NaN })).toEqual(
    {
      sessionDays: 'Must be at least 1.',
      lockoutAttempts: 'Must be a number.',
    },
  )
})

test('one thing at a time, the first', async () => {
  expect(await errorsOf(groupCreate, { name: ' ' })).toEqual({ name: 'Must not be empty.' })
})

test('of a list the entry is named', async () => {
  const { discovery } = nodeSettingsSchema.shape
  const rest = { enabled: true, mdns: true, beacon: true, interfaces: 'lan' as const }
  const { staticPeers } = await errorsOf(discovery, {
    ...rest,
    staticPeers: ['node-2.example:7443', '10.9.8.7'],
  })
  expect(staticPeers).toMatch(/^Entry 2: must be host:port, for example/)
})

test('what is right comes as the API takes it', async () => {
  const options = { fields: {}, shouldUseNativeValidation: false }
  expect(await checkBy(groupCreate)({ name: ' Night-Shift ' }, undefined, options)).toEqual({
    values: { name: 'night-shift', description: '', members: [] },
    errors: {},
  })
})

test('regression: what is wrong in a part of the form that is not drawn is said all the same', async () => {
  const scope = edgeScope.required()
  const errors = await errorsOf(scope, { channels: null, groups: [], days: Number.NaN })
  const faults = Object.fromEntries(Object.entries(errors).map(([name, message]) => [name, { message }]))
  expect(faultsOutOfSight(faults, new Set(['channels', 'days']))).toBe(`Groups: ${errors.groups}`)
  expect(faultsOutOfSight(faults, new Set(Object.keys(faults)))).toBeNull()
  expect(faultsOutOfSight({ staticPeers: { message: 'Must not be empty.' } }, new Set())).toBe(
    'Static peers: Must not be empty.',
  )
})
