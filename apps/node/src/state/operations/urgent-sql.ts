import { priorities } from '@holdfast/api/contract/names'

/** `isUrgent` of codec.ts as a condition on a row of `message`. */
export const isUrgentSql = `(priority = ${priorities.indexOf('urgent')} OR data ->> 'ack' IS NOT NULL OR data ->> 'allClear' IS NOT NULL)`
