/** The words of an audit search. An event must match each of them, in any of its columns. */
export const auditWords = (text: string): string[] => text.match(/\S+/g) ?? []
