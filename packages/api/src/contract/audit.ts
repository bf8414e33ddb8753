/** The audit log: inputs, views, and the service behind the procedures. */
import * as z from 'zod'
import { type Caller, listQuery, type Page } from './calls.ts'
import { limits } from './limits.ts'
import { seqSchema } from './names.ts'

/** More than the number of actions. */
const maxTextActions = 1000

export const auditQuery = z
  .object({
    ...listQuery.unwrap().shape,
    /** Exact action, or a prefix that ends in a dot. */
    action: z.string().max(64).optional(),
    actor: z.string().max(64).optional(),
    target: z.string().max(64).optional(),
    /** Part of the target's ID or name. */
    targetText: z.string().max(limits.displayNameLength).optional(),
    /** For each word of `text`, the actions that also match it. A client lists those whose titles in its language contain the word. */
    textActions: z
      .array(z.array(z.string().max(64)).max(maxTextActions))
      .max(limits.searchLength)
      .optional(),
    /** Leaves out what nodes write by themselves. */
    peopleOnly: z.boolean().optional(),
    from: z.int().min(0).optional(),
    to: z.int().min(0).optional(),
  })
  .prefault({})
export type AuditQuery = z.infer<typeof auditQuery>

export const seqInput = z.object({ seq: seqSchema })

export const auditVerifyAgainst = z.object({
  /** A checkpoint that was kept elsewhere; the log has to agree with it. */
  checkpoint: z.string().max(limits.checkpointBytes),
})
export type AuditVerifyAgainst = z.infer<typeof auditVerifyAgainst>

export const auditCheckpoint = z
  .object({
    /** Size of an older checkpoint; the answer proves that the newest continues it. */
    from: seqSchema.optional(),
  })
  .prefault({})
export type AuditCheckpoint = z.infer<typeof auditCheckpoint>

export const auditExport = z.object({
  fromSeq: seqSchema.default(1),
  limit: z.int().min(1).max(5000).default(1000),
})
export type AuditExport = z.infer<typeof auditExport>

const auditFilter = auditQuery.unwrap().omit({ offset: true, limit: true })
export type AuditFilter = z.infer<typeof auditFilter>

export const auditEventExport = auditFilter.extend({
  fromSeq: seqSchema.default(1),
  /** `nextCursor` of the previous page; null starts an export. */
  cursor: seqSchema.nullable().default(null),
  limit: z.int().min(1).max(1000).default(1000),
})
export type AuditEventExport = z.infer<typeof auditEventExport>

export interface AuditEventPage {
  rows: AuditView[]
  /** Null on the last page. */
  nextCursor: number | null
}

/** An event of the audit log. */
export interface AuditView {
  /** 1 for the facility's first event, then without a gap. */
  seq: number
  /** Milliseconds since 1970, as the command carried it. */
  at: number
  /** Id of who acted; empty when nobody was signed in. */
  actor: string
  /** The actor's name at that time, so that the log can be read after the person is gone. */
  actorName: string
  action: string
  /** Id of what was acted on; empty when there is none. */
  target: string
  /** The target's current name, if it is a person, group, channel, device or node that still exists. Absent in an export. */
  targetName?: string
  outcome: 'done' | 'refused'
  /** Network address the request came from; empty for the node itself. */
  remote: string
  detail: Record<string, unknown>
  /** Of the hash before it and this event, hex. */
  hash: string
}

export interface AuditVerdict {
  ok: boolean
  events: number
  segments: number
  /** Hash of the newest event, hex. */
  head: string
  /** Signed checkpoints that agree with the events. */
  checkpoints: number
  /** The checkpoint that was given along, and the names of the nodes that signed it; null without one to believe. `differs`: this log is not the one that they signed. */
  against: { size: number; signedBy: string[]; differs?: true } | null
  /** Each place that does not verify, in one sentence with file, line and byte. */
  faults: string[]
  tookMs: number
}

/** A signed checkpoint of the audit log. */
export interface CheckpointView {
  /** Events that it covers. */
  size: number
  /** Root of the Merkle tree (RFC 6962) over them, base64. */
  root: string
  at: number
  /** The signed note (C2SP tlog-checkpoint) with all its lines, to be kept elsewhere. */
  note: string
  /** Nodes whose signatures verify; `at` is null for the node that made it, which signs without a time. */
  signatures: { node: string; name: string; isMaker: boolean; at: number | null }[]
}

export interface CheckpointStatus {
  newest: CheckpointView | null
  /** Every node and the key that verifies its lines (C2SP signed-note); null: it has published none yet. */
  nodes: { id: string; name: string; key: string | null }[]
  /** Nodes whose events are not those of a checkpoint, and the first one that they could not confirm. */
  disputes: { node: string; name: string; size: number; at: number }[]
  /** Hashes in base64 that prove that the newest continues the tree of the size that was asked for; null: none was. */
  consistency: string[] | null
}

/** Proof that an event is in the log; `holdfast audit check-proof` checks it without a node. */
export interface AuditProof {
  format: 'holdfast-audit-proof'
  version: 1
  seq: number
  /** Exact text of the event. */
  event: string
  /** Inclusion proof (RFC 6962 section 2.1.1), base64. */
  path: string[]
  /** The signed checkpoint whose tree has the event. */
  checkpoint: string
  /** Keys of the nodes as this node knows them. */
  keys: string[]
}

export interface AuditApi {
  search(query: AuditQuery, caller: Caller): Promise<Page<AuditView>>
  get(value: { seq: number }, caller: Caller): Promise<AuditView>
  verify(caller: Caller, against?: string): Promise<AuditVerdict>
  checkpoint(value: AuditCheckpoint, caller: Caller): Promise<CheckpointStatus>
  takeCheckpoint(caller: Caller): Promise<CheckpointStatus>
  prove(value: { seq: number }, caller: Caller): Promise<AuditProof>
  /** One page of the export: a line an event, its hash and its JSON text, exactly as in the segment files. */
  export(value: AuditExport, caller: Caller): Promise<{ lines: string; nextSeq: number | null }>
  /** One page of the events that match a filter, oldest first. */
  exportEvents(value: AuditEventExport, caller: Caller): Promise<AuditEventPage>
}
