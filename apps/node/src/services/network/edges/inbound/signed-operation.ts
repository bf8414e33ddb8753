import { priorities } from '@holdfast/api/contract/names'
import type { Writer } from '../../../../edge/link/protocol.ts'
import { splitFiles } from '../../../../edge/outbox/split-files.ts'
import { asCommand } from '../../../../state/command-shape.ts'
import {
  decodeOperation,
  isOperationCommand,
  type Operation,
  operationText,
} from '../../../../state/operations/codec.ts'

/** The operation that the author's device must have signed: the original if this is exactly one of its parts, otherwise itself. */
export function signedOperation(operation: Operation, writer: Writer | null): Operation {
  const command = writer?.splitFrom === undefined ? null : asCommand(writer.splitFrom)
  if (writer === null || command === null || !isOperationCommand(command)) return operation
  const original = decodeOperation(command)
  const parts = original.files === undefined ? [] : splitFiles(original, writer.person)
  return parts.map(operationText).includes(operationText(operation)) ? original : operation
}

/** The forms in which a client may have signed an operation. An alarm without a priority became urgent only at the edge node. */
export function signedForms(operation: Operation, writer: Writer | null): Operation[] {
  const signed = signedOperation(operation, writer)
  const mayBeDefault = signed.data?.ack !== undefined && priorities[signed.priority] === 'urgent'
  return mayBeDefault ? [signed, { ...signed, priority: 0 }] : [signed]
}
