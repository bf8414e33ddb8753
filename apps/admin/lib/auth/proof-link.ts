import type { AppRouter } from '@holdfast/api/router'
import type { TRPCLink } from '@trpc/client'
import { observable } from '@trpc/server/observable'
import { failureOf } from '../errors.ts'

/** Asks the person to show again who they are; answers whether they did. */
type Ask = () => Promise<boolean>
let ask: Ask = () => Promise.resolve(false)
let asking: Promise<boolean> | null = null

/** Sets who asks, for as long as the pages of a signed-in person are there. */
export function askForProofBy(by: Ask): () => void {
  ask = by
  return () => {
    ask = () => Promise.resolve(false)
  }
}

/** Calls that are refused at the same moment wait for one answer. */
function askOnce(): Promise<boolean> {
  asking ??= ask().finally(() => {
    asking = null
  })
  return asking
}

/** A call that needs a fresh proof of the person is made again when they have given it; nobody else has to know. */
export function proofLink(): TRPCLink<AppRouter> {
  return () =>
    ({ op, next }) =>
      observable((observer) => {
        let current = next(op).subscribe({
          next: (value) => observer.next(value),
          complete: () => observer.complete(),
          error: (error) => {
            if (failureOf(error).code !== 'proof-needed') return observer.error(error)
            void askOnce().then((isProven) => {
              if (isProven) current = next(op).subscribe(observer)
              else observer.error(error)
            })
          },
        })
        return () => current.unsubscribe()
      })
}
