/** Headers of file downloads. */

/** RFC 6266, appendix D: an ASCII `filename` comes first, for clients that ignore `filename*`, such as `curl -OJ`. */
export function contentDisposition(type: 'inline' | 'attachment', name: string): string {
  const ascii = name
    .normalize('NFD')
    .replace(/\p{M}/gu, '')
    .replace(/[^ -~]|["%/\\]/gu, '_')
  return `${type}; filename="${ascii || 'file'}"; filename*=UTF-8''${encoded(name)}`
}

/** RFC 8187, section 3.2: signs outside attr-char are escaped. */
const encoded = (name: string) =>
  encodeURIComponent(name).replace(/['()*]/g, (sign) => `%${sign.charCodeAt(0).toString(16).toUpperCase()}`)

/** RFC 9110, section 13.1.2: `If-None-Match` is `*` or a list, and compares weakly. Compressing proxies weaken tags. */
export const isNotModified = (ifNoneMatch: string | undefined, etag: string): boolean =>
  (ifNoneMatch ?? '').split(',').some((tag) => ['*', etag, `W/${etag}`].includes(tag.trim()))
