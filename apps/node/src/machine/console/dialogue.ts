export interface Dialogue {
  /** @returns what was typed; empty: Enter alone */
  ask: (question: string, options?: { isSecret: boolean }) => Promise<string>
  /** Waits until the person has read it. */
  tell: (text: string) => Promise<void>
  write: (line: string) => void
}
