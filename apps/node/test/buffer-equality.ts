/** Vitest compares buffers byte by byte in JavaScript, which takes seconds for large ones. */
import { expect } from 'vitest'

// This file runs again before each test file, and testers stay registered for the whole process.
const isRegistered = Symbol.for('holdfast.bufferEquality')
if (!(isRegistered in globalThis)) {
  Object.defineProperty(globalThis, isRegistered, { value: true })
  // Vitest still decides about unequal buffers.
  expect.addEqualityTesters([
    (a, b) => (Buffer.isBuffer(a) && Buffer.isBuffer(b) && a.equals(b)) || undefined,
  ])
}
