/** Results of earlier releases that CHANGELOG.md announces as changed. */
import type { Correction } from './compare.ts'

export const corrections: Correction[] = []
