import type { Row } from '@holdfast/db'

/** Null and 0 are omitted at the end. */
export type WireEntry = (string | number | null)[]

/** An edit has the current text, files and data of its target; its `body` is null when a later edit replaces them. */
export type ReplicatedEntry = Omit<Row<'message'>, 'key' | 'body'> & { body: string | null }

/** @param frameAt the time of the frame, from which the entry's time is counted */
export function encodeEntry(entry: ReplicatedEntry, frameAt: number): WireEntry {
  const { sender, clientId, at, body, kind, priority, target, revision, files, writtenAt, edge, data } = entry
  const wire = [
    sender,
    clientId,
    at - frameAt,
    body,
    kind,
    priority,
    target,
    revision,
    files,
    writtenAt,
    edge,
    data,
  ]
  while (wire.length > 4 && !wire.at(-1)) wire.pop()
  return wire
}

export function decodeEntry(wire: WireEntry, frameAt: number): ReplicatedEntry {
  const text = (i: number) => (wire[i] == null ? null : String(wire[i]))
  const number = (i: number) => (wire[i] == null ? null : Number(wire[i]))
  return {
    ...{ sender: Number(wire[0]), clientId: String(wire[1]), at: frameAt + Number(wire[2]), body: text(3) },
    ...{ kind: number(4) ?? 0, priority: number(5) ?? 0, target: number(6), revision: number(7) },
    ...{ files: text(8), writtenAt: number(9), edge: number(10), data: text(11) },
  }
}
