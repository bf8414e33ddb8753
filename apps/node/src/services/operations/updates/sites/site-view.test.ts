import { lineSettings } from '@holdfast/api/contract/edges'
import { expect, test } from 'vitest'
import { afterReport, type SiteProgress, type SiteUpdate } from '../../../../state/site-update.ts'
import { type SiteFacts, siteView } from './site-view.ts'

const minuteMs = 60_000
const update: SiteUpdate = {
  ...{ id: 'up_1', bundle: 'b', bytes: 1000, version: '0.7.0', state: 'ready', receivedBytes: 1000 },
  ...{ reason: null, wasRolledBack: false, again: false, by: 'olga', at: 0 },
}

function view(change: {
  edge?: object
  machine?: object
  update?: object
  bundle?: object
  core?: string
  nowMs?: number
}) {
  const machine = {
    version: '0.5.0',
    linkVersion: '0.5.0',
    kind: 'package',
    installs: 'deb',
    target: 'amd64',
  }
  const edge = { id: 'e', name: 'pier', state: 'connected', version: '0.5.0', line: lineSettings.parse({}) }
  const bundle = {
    id: 'b',
    version: '0.7.0',
    minVersion: '0.1.0',
    compatible: 'holdfast-x86_64',
    architectures: ['amd64'],
  }
  return siteView({
    edge: { ...edge, ...change.edge },
    record: {
      machine: { ...machine, ...change.machine },
      update: change.update ? { ...update, ...change.update } : null,
    },
    bundle: { ...bundle, ...change.bundle },
    coreVersion: change.core ?? '0.6.0',
    nowMs: change.nowMs ?? 0,
  } as SiteFacts)
}

test.each([
  [{}, null],
  [{ edge: { state: 'cut' } }, null],
  [{ machine: { installs: 'image', target: 'holdfast-x86_64' }, bundle: { architectures: [] } }, null],
  [
    { machine: { installs: 'image', target: 'holdfast-x86_64' }, bundle: { compatible: 'other' } },
    'is for other',
  ],
  [{ machine: { target: 'arm64' } }, 'no Debian package for arm64'],
  [{ machine: { installs: null, kind: 'container' } }, 'A container cannot'],
  [{ edge: { isGateway: true } }, 'A gateway cannot'],
  [{ edge: { version: '0.4.0' } }, 'Update it once on its own machine, to 0.5.0'],
  [{ edge: { version: '0.6.0' } }, 'has not reported'],
  [{ bundle: { minVersion: '0.6.0' } }, 'Send 0.6.0 first'],
  [{ bundle: { version: '0.5.0' } }, 'already runs 0.5.0'],
  [{ update: { state: 'installing' } }, 'is installing'],
  [{ update: { state: 'rolled-back' } }, null],
])('sending: %j', (change, reason) => {
  expect(view(change).whyNotSend).toEqual(reason && expect.stringContaining(reason))
})

test.each([
  [{ update: {}, core: '0.6.9' }, null],
  [{ update: {}, core: '1.0.0' }, 'on its own machine'],
  [{ update: {}, core: '0.5.9' }, 'Update the core first'],
  [{ update: { version: '1.0.0' } }, 'Update the core first'],
  [{ update: {}, edge: { state: 'cut' } }, 'link is down'],
  [{ update: { state: 'sending' } }, 'no bundle that is ready'],
  [{ update: { state: 'requested' }, nowMs: 9 * minuteMs }, 'no bundle that is ready'],
  [{ update: { state: 'requested' }, nowMs: 10 * minuteMs }, null],
])('installing: %j', (change, reason) => {
  expect(view(change).whyNotInstall).toEqual(reason && expect.stringContaining(reason))
})

test.each<[Partial<SiteUpdate>, Partial<SiteProgress>, minutes: number, SiteUpdate['state']]>([
  [{ state: 'sending' }, { phase: 'ready', id: 'up_0' }, 0, 'sending'],
  [{ state: 'sending' }, { phase: 'absent' }, 0, 'sending'],
  [{ state: 'ready' }, { phase: 'absent' }, 0, 'failed'],
  [{ state: 'requested' }, { phase: 'ready' }, 9, 'requested'],
  [{ state: 'requested' }, { phase: 'ready' }, 10, 'ready'],
  [{ state: 'requested' }, { phase: 'rolled-back' }, 600, 'rolled-back'],
  [{ state: 'cancelled' }, { phase: 'installing' }, 0, 'installing'],
  [{ state: 'cancelled', reason: 'a table is missing' }, { phase: 'rolled-back' }, 0, 'cancelled'],
  [{ state: 'failed' }, { phase: 'ready' }, 0, 'failed'],
  [{ state: 'failed' }, { phase: 'updated' }, 0, 'updated'],
])('%j with the report %j after %i minutes is %s', (before, report, minutes, state) => {
  const progress = {
    id: 'up_1',
    phase: 'absent',
    receivedBytes: 0,
    reason: null,
    wasRolledBack: false,
    ...report,
  } as const
  expect(afterReport({ ...update, ...before }, progress, minutes * minuteMs).state).toBe(state)
})
