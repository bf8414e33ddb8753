import { expect, test } from 'vitest'
import { nextSteps } from './next-steps.ts'

const fresh = { people: 1, channels: 0, devices: { approved: 0, pending: 0 } }
const done = { people: 9, channels: 3, devices: { approved: 4, pending: 0 } }
const titles = (known: Partial<Parameters<typeof nextSteps>[0]>) =>
  nextSteps({
    status: done,
    may: () => true,
    marked: ['trust'],
    host: 'one.port.internal',
    pageHost: 'port.internal',
    ...known,
  }).map(({ title }) => title)

test('a new facility is told what it lacks, and one that lacks nothing is told nothing', () => {
  expect(titles({ status: fresh })).toEqual(['Add people', 'Create a channel'])
  expect(titles({})).toEqual([])
})

test('DNS is a step until the page is opened by name, and trusting the CA until it is marked as done', () => {
  expect(titles({ pageHost: '10.0.0.5', marked: [] })).toEqual([
    'Add the facility’s names to your DNS',
    'Trust the facility’s CA on this computer',
  ])
  expect(titles({ pageHost: '10.0.0.5', marked: ['dns', 'trust'] })).toEqual([])
  expect(titles({ pageHost: 'two.port.internal' })).toEqual([])
})

test('waiting devices come first, and only for people who may decide about them', () => {
  const status = { ...done, devices: { approved: 0, pending: 2 } }
  expect(titles({ status })).toEqual(['2 devices waiting for approval'])
  expect(titles({ status, may: (action) => action !== 'devices.approve' })).toEqual([])
})

test('a cluster without a shared address is advised to set one, until that is marked as done', () => {
  expect(titles({ lacksSharedAddress: true })).toEqual(['Give the cluster a shared address'])
  expect(titles({ lacksSharedAddress: true, marked: ['trust', 'shared-address'] })).toEqual([])
})

test('an untested backup key is a step', () => {
  expect(titles({ lacksBackupTest: true })).toEqual(['Test a backup'])
})
