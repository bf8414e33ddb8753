/** The parts of the latest release's interface that this version changes on purpose. Empty this list when you record a new release. */
export interface Break {
  /** Matches the sentences of the failing test. Keep it as narrow as the change. */
  pattern: RegExp
  /** A quotation of the step in CHANGELOG.md that tells the authors of programs what to change. */
  changelog: string
}

export const breaks: readonly Break[] = []
