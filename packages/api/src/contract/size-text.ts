const units = ['bytes', 'KB', 'MB', 'GB', 'TB'] as const

/** A size as people read it, everywhere: 1.5 KB, 128 MB. 1 KB has 1024 bytes, as in settings and in most file managers. */
export function sizeText(bytes: number): string {
  let unit = 0
  let value = bytes
  while (value >= 1024 && unit < units.length - 1) {
    value /= 1024
    unit += 1
  }
  return `${value.toLocaleString('en', { maximumFractionDigits: value < 10 && unit > 0 ? 1 : 0 })} ${units[unit]}`
}
