/** The latest inputs of each source at this node, from which staff write rules. They are only in memory. */

import type { InputOutcome } from '@holdfast/api/contract/equipment'
import { type InputProtocol, sourceRuleLimits } from '@holdfast/api/contract/source-rules'
import { LRUCache } from 'lru-cache'
import { newId } from '../../../platform/random.ts'
import { fieldLimits, type Report, type ReportFields } from './report.ts'

/** Of all sources together. The source that has been silent longest is forgotten first. */
const maxInputs = 20_000

/** A preview decides a larger group only by the fields that its alerts share. */
const maxParts = 10

export interface LoggedInput {
  id: string
  at: number
  protocol: InputProtocol
  address: string
  report: Report
  outcome: InputOutcome
  /** The channels that it was meant for, each with its newest sequence at the receipt. */
  channels: { id: string; head: number }[]
}

export class InputLog {
  /** By program ID, oldest first. */
  readonly #sources = new LRUCache<string, LoggedInput[]>({
    maxSize: maxInputs,
    sizeCalculation: (inputs) => inputs.length,
  })

  add(programId: string, input: Omit<LoggedInput, 'id'>): void {
    const inputs = this.of(programId).slice(1 - sourceRuleLimits.inputs)
    inputs.push({ ...input, id: newId('i'), report: shortened(input.report) })
    this.#sources.set(programId, inputs)
  }

  /** Oldest first. */
  of(programId: string): readonly LoggedInput[] {
    return this.#sources.peek(programId) ?? []
  }
}

/** Copies the text, because a slice would keep a whole mail in memory. */
const cut = (text: string, length: number): string =>
  Buffer.from(text.slice(0, length)).toString() + (text.length > length ? '…' : '')

function shortenedFields(fields: ReportFields = {}): ReportFields {
  const { count, nameLength, valueLength } = fieldLimits
  const entries = Object.entries(fields).slice(0, count)
  return Object.fromEntries(entries.map(([name, value]) => [cut(name, nameLength), cut(value, valueLength)]))
}

function shortened({ text, fields, key, parts = [], ...report }: Report): Report {
  const { priority, severity, isClear, ack, envelopeLength, isUnreadable } = report
  const { count, nameLength, valueLength } = fieldLimits
  return {
    ...{ priority, severity, isClear, ack, envelopeLength, isUnreadable, key: key && cut(key, valueLength) },
    fileNames: report.fileNames?.slice(0, count).map((name) => cut(name, nameLength)),
    text: cut(text, sourceRuleLimits.inputTextLength),
    fields: shortenedFields(fields),
    ...(parts.length > 1 &&
      parts.length <= maxParts && {
        parts: parts.map((part) => ({ ...part, members: [], fields: shortenedFields(part.fields) })),
      }),
  }
}
