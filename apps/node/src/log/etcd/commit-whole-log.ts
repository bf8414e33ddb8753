/**
 * Prepares etcd's write-ahead log (WAL) for a start with `--force-new-cluster`, which discards every entry after the commit
 * index in the WAL. That index is usually too low after a crash, because etcd writes it to disk only with the next entry. A
 * follower may also hold acknowledged entries whose commit it never heard of.
 *
 * The survivor therefore commits every entry that it has, as a newly elected Raft leader does. An entry that was never
 * acknowledged is harmless, because its client resends it with the same id.
 */
import { open } from 'node:fs/promises'
import { crc32c, frameBytes, kinds, RaftLogReader } from './raft-log.ts'

/** Appends a Raft hard state whose commit index is the last entry. etcd must not be running. */
export async function commitWholeLog(etcdFolder: string): Promise<void> {
  const reader = new RaftLogReader(etcdFolder)
  const log = await reader.read()
  if (log === null || log.commit >= log.index) return
  // etcd writes entries before the hard state, so a crash can leave entries of a later term.
  const vote = log.vote.term >= log.term ? log.vote : { term: log.term, memberId: 0n }
  const hardState = Buffer.from(numberFields(vote.term, vote.memberId, log.index))
  const { file, end, crc } = reader.tail
  await using segment = await open(file, 'a')
  // Removes the preallocated space, and the start of a record that a crash cut off.
  await segment.truncate(end)
  await segment.appendFile(frameOf(kinds.state, hardState, crc))
  await segment.sync()
}

/** The protocol buffers tag of a record's data: field 3, length-delimited. */
const dataTag = 0x1a

/** Encodes a record in the format that `raft-log.ts` describes. */
function frameOf(kind: number, data: Buffer, previousCrc: number): Buffer {
  const record = [...numberFields(kind, crc32c(data, previousCrc)), dataTag, ...varint(data.length), ...data]
  const padding = (frameBytes - (record.length % frameBytes)) % frameBytes
  const frame = Buffer.alloc(frameBytes + record.length + padding)
  frame.writeUInt32LE(record.length)
  if (padding > 0) frame[frameBytes - 1] = 0x80 | padding
  frame.set(record, frameBytes)
  return frame
}

/** Encodes the values as the protocol buffers fields 1, 2, and so on. */
function numberFields(...values: (number | bigint)[]): number[] {
  return values.flatMap((value, index) => [(index + 1) << 3, ...varint(value)])
}

function varint(value: number | bigint): number[] {
  const bits = BigInt(value)
  return bits < 0x80n ? [Number(bits)] : [Number(bits & 0x7fn) | 0x80, ...varint(bits >> 7n)]
}
