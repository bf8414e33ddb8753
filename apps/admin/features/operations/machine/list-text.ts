import * as z from 'zod'

export const wordsOf = (text: string): string[] => text.split(/[\s,]+/).filter(Boolean)

/** A text field for a list whose entries are separated by spaces or commas. */
export const listText = (list: z.ZodType<string[], string[]>) => z.string().transform(wordsOf).pipe(list)
