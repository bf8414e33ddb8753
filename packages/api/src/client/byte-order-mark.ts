/** Without it at the start of a CSV file, Excel reads UTF-8 in the local code page. */
export const byteOrderMark = '\ufeff'
