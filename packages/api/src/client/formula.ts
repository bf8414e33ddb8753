/**
 * The beginning of a text that a spreadsheet would compute; an apostrophe before it keeps it from that. The wide forms of the signs
 * begin a formula where it is set to Chinese, Japanese or Korean.
 */
export const formulaSigns = '[=+\\-@\uff1d\uff0b\uff0d\uff20]'
