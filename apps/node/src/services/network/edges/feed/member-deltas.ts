import type { MemberDelta, WireRecord } from '../../../../edge/link/protocol.ts'
import type { Directory } from '../../../../state/directory.ts'

/** Once a link has carried a channel or group, it carries only the changed members, until the record itself changes. */
export class MemberDeltas {
  readonly #directory: Directory
  /** By member list: the journal position up to which the edge node has it. */
  readonly #sent = new WeakMap<object, number>()
  #position = 0

  constructor(directory: Directory) {
    this.#directory = directory
  }

  /**
   * Call it when the changed records are listed. The edge node drops a member whose account it lacks, so changes after this point
   * are sent again with the next list, which has the account.
   */
  checkpoint(): void {
    this.#position = this.#directory.memberJournal.position
  }

  /** The edge node does not have this list any more. */
  forget(list: object): void {
    this.#sent.delete(list)
  }

  /** Null: the caller must send the whole record. */
  take(kind: 'channel' | 'group', id: string): WireRecord[] | null {
    const { channels, groups, people, memberJournal } = this.#directory
    const list = (kind === 'channel' ? channels : groups).get(id)?.members
    if (list === undefined) return null
    const sent = this.#sent.get(list)
    this.#sent.set(list, this.#position)
    const changed = sent === undefined ? null : memberJournal.since(list, sent)
    if (changed === null) return null
    const deltas = changed
      .flatMap((personId) => people.get(personId) ?? [])
      .map(({ id: personId, no }): MemberDelta => {
        if (list instanceof Set) return list.has(personId) ? [no, 'member'] : [no]
        const membership = list.get(no)
        return membership ? [no, membership.role, membership.from] : [no]
      })
    return deltas.length === 0 ? [] : [['members', kind, id, deltas]]
  }
}
