import type { AskNodes } from '../stored-files.ts'

/** Copies of files at other nodes. */
export interface FileCopies {
  /** Content that is not here, from a node that has it. @throws HoldfastError when nobody who is there has it */
  read(id: string, start: number, end: number): AsyncIterable<Uint8Array>
  /** Ends when as many nodes have the files as a change of the log needs. @throws HoldfastError `no-quorum` when too few can */
  spread(ids: readonly string[]): Promise<void>
  /** The log knows of new files. */
  added(ids: readonly string[]): void
  /** Whether this node has a copy, sound or not. */
  isHere(id: string): Promise<boolean>
  /** Replaces a damaged or missing file by that of another node; says whether it is sound now. */
  renew(id: string): Promise<boolean>
  ask: AskNodes
}
