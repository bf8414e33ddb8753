import { type ErrorCode, HoldfastError } from '../errors.ts'
import type { NodeText } from '../node-text.ts'

/** The reason why an action is not permitted. */
export interface Refusal {
  code: ErrorCode
  text: NodeText
}

export const forbidden = (text: NodeText): Refusal => ({ code: 'forbidden', text })

export const conflict = (text: NodeText): Refusal => ({ code: 'conflict', text })

export const errorOf = ({ code, text }: Refusal): HoldfastError => new HoldfastError(code, text)

/** @throws HoldfastError unless the refusal is null */
export function demand(refusal: Refusal | null): void {
  if (refusal !== null) throw errorOf(refusal)
}
