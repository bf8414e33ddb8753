import { expect, it } from 'vitest'
import { sourceFiles } from './source-files.ts'

/**
 * Who may read this machine's own clock, and for what. Everything that deletes, ends, locks, issues or dates goes by the
 * facility's time (log/facility-time.ts), which no single clock decides.
 */
const readers: Record<string, string> = {
  'platform/clock.ts': 'is the clock',
  'platform/random.ts': 'ids, which need only differ',
  'log/etcd/etcd-client.ts': 'deadlines of gRPC',
  'edge/outbox/outbox.ts': 'dates its migrations',
  'data/host.ts': 'hands it on',
  'roles/serve-node.ts': 'hands it on',
  'roles/init-node.ts': 'the first time of a facility',
  'roles/new-identity.ts': 'a node that does not run yet',
  'roles/restore/prepare.ts': 'the first time on a new machine',
  'roles/restore/restore.ts': 'dates displaced audit files, on a node that does not run yet',
  'data/install-restored.ts': 'dates displaced audit files, on a node that does not run yet',
  'roles/member.ts': 'tells the other nodes what it says',
  'roles/relay.ts': 'passes it to the handler of machine requests',
  'roles/shared-services.ts': 'hands it on to budgets, and to the gateway that tells clients of it',
  'services/identity/auth/sign-in-services.ts': 'proofs of keys are fresh by what clients hear of it',
  'gateway/access-part.ts': 'tells clients of it',
  'gateway/live/live-query.ts': 'tells clients of it',
  'gateway/live/live-queries.ts': 'durations',
  'cluster/join/join.ts': 'a node that has no state yet',
  'services/network/enrolment/join-edge.ts': 'a node that has no state yet',
  'services/operations/machine/machine-part.ts': 'shows it beside the time servers',
  'services/cluster/nodes/restart.ts': 'tells one start of the node from the next',
  'services/identity/oidc/relying-party.ts':
    'gives openid-client, which reads it, the offset to the facility’s time',
  'platform/log-files.ts': 'dates log lines',
  'services/cluster/time/timekeeper.ts': 'compares and sets it',
  'services/network/discovery/discover.ts': 'runs without a node',
  'services/network/discovery/discovery.ts': 'how long a sighting lasts',
  'services/network/discovery/beacon-service.ts': 'durations',
  'services/network/discovery/beacon-receiver.ts': 'durations',
  'services/network/discovery/mdns.ts': 'durations',
  'services/network/site-certificate/acme/retry-after.ts': 'turns an outside server’s date into a delay',
  'services/operations/alerts/downtime.ts': 'measures downtime by the uptime',
  'services/audit/segments.ts': 'dates an alert',
  'services/operations/updates/update-run.ts': 'ages of files',
  'services/operations/backup/machine-sticks.ts': 'how long root takes',
  'machine/machine-clock.ts': 'sets it',
  'machine/console/console-screen.ts': 'shows it',
  'machine/console/disk-key.ts': 'dates a use of the recovery key',
  'machine/console/machine-facts.ts': 'durations only',
  'machine/update/updater.ts': 'ages of files',
  'machine/update/update-state.ts': 'dates the history of this machine',
  'peer/snapshot-receiver.ts': 'names a folder',
  'peer/strangers.ts': 'durations',
}

it('nobody else reads the machine’s own clock', () => {
  const reading = /\b(Date\.now\b|new Date\(\)|systemClock\b|machineClock\b)/
  const found = sourceFiles()
    .filter(({ path }) => /^apps\/node\/src\/(?!cli\/|demo\/)/.test(path))
    .filter(({ path, text }) => !/\.test\.ts$|-fixture\.ts$/.test(path) && reading.test(text))
    .map(({ path }) => path.slice('apps/node/src/'.length))
  expect(found.toSorted()).toEqual(Object.keys(readers).toSorted())
})
