/** Payloads of the backup commands, for property tests. */
import * as fc from 'fast-check'
import { hash, line, nodeId } from './value-fixture.ts'

/** The node that takes a restored state over is new, or one that is known, which is refused. */
export const backupPayloads = {
  'backup.configure': fc.record({
    version: fc.integer({ min: 0, max: 3 }),
    change: fc.record(
      {
        recipient: line,
        keep: fc.integer({ min: 1, max: 365 }),
        schedule: fc.constantFrom({ kind: 'off' }, { kind: 'hours', every: 6 }),
      },
      { requiredKeys: [] },
    ),
  }),
  'backup.key': fc.record({ version: fc.integer({ min: 0, max: 3 }), recipient: line, signingKey: hash }),
  'backup.made': fc.record({
    node: nodeId,
    nodeName: line,
    file: line,
    bytes: fc.nat(),
    index: fc.nat(),
    sha256: hash,
    caughtUp: fc.boolean(),
    scheduled: fc.boolean(),
  }),
  'backup.failed': fc.record({ node: nodeId, reason: line, scheduled: fc.boolean() }),
  'backup.proven': fc.record({ file: line, sha256: hash, index: fc.nat(), auditSeq: fc.nat() }),
  'backup.testStarted': fc.record({ node: nodeId, file: line }),
  'backup.testEnded': fc.record({
    node: nodeId,
    result: fc.oneof(
      fc.record({ sha256: hash, index: fc.nat(), auditSeq: fc.nat() }),
      fc.record({ fault: fc.constantFrom('damaged', 'interrupted'), lostFiles: fc.nat() }),
    ),
    backup: fc.record({ sha256: hash, index: fc.nat() }),
  }),
  'backup.testFailed': fc.record({
    file: line,
    sha256: hash,
    index: fc.nat(),
    fault: fc.constant('files-missing'),
    lostFiles: fc.nat(),
  }),
  'backup.copied': fc.record({
    file: line,
    sha256: hash,
    createdAt: fc.nat(),
    index: fc.nat(),
    to: fc.constantFrom('download', 'stick'),
    place: line,
  }),
  'backup.target': fc.record({
    version: fc.integer({ min: 0, max: 3 }),
    target: fc.option(fc.record({ kind: fc.constant('node'), node: line })),
    sealed: fc.option(line),
  }),
  'backup.sshKey': fc.record({ publicKey: line, sealed: line }),
  'backup.replaceSshKey': fc.record({ publicKey: line, sealed: line }),
  'backup.endDrill': fc.constant({}),
  'backup.deleted': fc.record({ node: nodeId, file: line, sha256: hash }),
  'backup.restored': fc.record({
    node: fc.record({ id: nodeId, name: line, fingerprint: line, certificate: line }),
    createdAt: fc.nat(),
    madeBy: line,
    index: fc.nat(),
    auditSeq: fc.nat(),
    sha256: hash,
    isDrill: fc.boolean(),
  }),
}
