/** Converts between the text of a plan's cells and the IDs of people and groups. */

import type { DutyCellProblem, DutyPlan } from '@holdfast/api/contract/duty'
import { plainName } from '@holdfast/api/contract/name-text'
import { inEnglish, joinTexts, msg, type NodeText } from '@holdfast/api/contract/node-text'
import { withTexts } from '@holdfast/api/contract/text-fields'
import { isMember } from '../../../state/conversation.ts'
import type { Directory } from '../../../state/directory.ts'
import { canHold } from '../../../state/duty/admit.ts'
import { type Cycle, type DutyRole, plannedIds } from '../../../state/duty/roles.ts'

/** A display name such as "Berg, Anna" contains separators. */
const maxNameParts = 3
const separator = /([\n,;+/&|])/
/** A planner marks an empty cell with a dash. */
const noName = /^[\s\p{Pd}]*$/u
const excerptLength = 60

interface Candidate {
  id: string
  /** A name that refers to nothing else. */
  qualifiedName: string
  /** A group, a person who can hold the role, or one who is in its plan already. */
  isAllowed: boolean
}

/** A spreadsheet may keep the apostrophe that guards a leading `@`. */
const keyOf = (text: string): string =>
  plainName(
    text
      .trim()
      .replace(/^'?@?/, '')
      .replace(/\s*([,:])\s*/g, '$1'),
  )

export class CellNames {
  readonly #directory: Directory
  readonly #role: DutyRole
  readonly #candidates = new Map<string, Set<Candidate>>()

  constructor(directory: Directory, role: DutyRole) {
    this.#directory = directory
    this.#role = role
    const planned = plannedIds(role)
    for (const person of directory.people.values()) {
      const { id, name, displayName } = person
      const isAllowed = planned.has(id) || canHold(directory, role, person)
      this.#add({ id, qualifiedName: `person:${name}`, isAllowed }, name, displayName)
    }
    for (const { id, name } of directory.groups.values())
      this.#add({ id, qualifiedName: `group:${name}`, isAllowed: true }, name)
  }

  /** Its cells use login names and group names, and `read` turns them into the same IDs. */
  write({ startsOn, rows }: Cycle): DutyPlan {
    const textOf = (ids: string[]) => ids.map((id) => this.#nameOf(id)).join(' + ')
    return { startsOn, rows: rows.map((row) => ({ ...row, cells: row.cells.map(textOf) })) }
  }

  read({ startsOn, rows }: DutyPlan): { cycle: Cycle; problems: DutyCellProblem[] } {
    const problems: DutyCellProblem[] = []
    const read = rows.map(({ name, from, to, cells }, row) => ({
      ...{ name: name.trim(), from, to },
      cells: cells.map((text, day) => {
        const { ids, faults } = this.#readCell(text)
        if (faults.length > 0) problems.push({ row, day, ...withTexts({ message: joinTexts(faults) }) })
        return ids
      }),
    }))
    return { cycle: { startsOn, rows: read }, problems }
  }

  #add(candidate: Candidate, ...names: string[]): void {
    for (const key of [candidate.id, candidate.qualifiedName, ...names].map(keyOf))
      this.#candidates.set(key, (this.#candidates.get(key) ?? new Set()).add(candidate))
  }

  /** People who cannot hold the role match only if nobody else does. */
  #matches(text: string): Candidate[] {
    const all = [...(this.#candidates.get(keyOf(text)) ?? [])]
    return all.some(({ isAllowed }) => isAllowed) ? all.filter(({ isAllowed }) => isAllowed) : all
  }

  #nameOf(id: string): string {
    const { groups, people } = this.#directory
    const name = (groups.get(id) ?? people.get(id))?.name
    if (name === undefined) return id
    const matches = this.#matches(name)
    return matches.length === 1 ? name : (matches.find((each) => each.id === id)?.qualifiedName ?? id)
  }

  #readCell(text: string): { ids: string[]; faults: NodeText[] } {
    // Names and separators alternate.
    const parts = text.split(separator)
    const [ids, faults] = [new Set<string>(), new Map<string, NodeText>()]
    for (let start = 0; start < parts.length; start += 2) {
      if (noName.test(parts[start] ?? '')) continue
      let length = Math.min(2 * maxNameParts - 1, parts.length - start)
      const joined = () => parts.slice(start, start + length).join('')
      while (length > 1 && this.#matches(joined()).length === 0) length -= 2
      const matches = this.#matches(joined())
      const separate = parts
        .slice(start, start + length)
        .flatMap((part, index) => (index % 2 === 0 ? [this.#matches(part)] : []))
      if (length > 1 && separate.every((each) => each.length > 0)) matches.push(...separate.flat())
      const fault = this.#faultOf(joined().trim().slice(0, excerptLength), [...new Set(matches)])
      if (fault !== null) faults.set(inEnglish(fault), fault)
      else ids.add((matches[0] as Candidate).id)
      start += length - 1
    }
    return { ids: [...ids], faults: [...faults.values()] }
  }

  #faultOf(name: string, matches: readonly Candidate[]): NodeText | null {
    const [match] = matches
    if (match === undefined) return msg`There is no person or group "${name}".`
    if (matches.length > 1 && match.isAllowed) {
      const choices = matches.map(({ qualifiedName }) => qualifiedName).join(', ')
      return msg`"${name}" is ambiguous. Write one of these: ${choices}.`
    }
    if (match.isAllowed) return null
    const { channels, people } = this.#directory
    const channel = channels.get(this.#role.channel)
    return channel !== undefined && !isMember(channel, people.get(match.id)?.no ?? 0)
      ? msg`"${name}" is not a member of #${channel.name ?? ''}.`
      : msg`"${name}" cannot hold this role: only active people who can acknowledge alarms can.`
  }
}
