/** Hashes passwords in a separate thread, at a lower priority than the threads that deliver messages. */
import { hashSync, type Options, verifySync } from '@node-rs/argon2'
import { lowerPriority } from '../platform/background.ts'
import { answerCalls } from '../platform/thread-calls.ts'

export type HashCalls = {
  hash: { question: { password: string; parameters: Options }; answer: string }
  verify: { question: { stored: string; password: string }; answer: boolean }
}

lowerPriority()
answerCalls<HashCalls>({
  answers: {
    hash: ({ password, parameters }) => hashSync(password, parameters),
    verify: ({ stored, password }) => verifySync(stored, password),
  },
  close: () => {},
})
