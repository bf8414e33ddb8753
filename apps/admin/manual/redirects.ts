/** Keeps the addresses of removed pages working, for bookmarks and printed links. */

/** The new address of each removed page. Both are paths below /manual/, without an extension. */
export const redirects: Record<string, string> = {
  'using/alarm-report': 'using/alarm-list#report',
  'using/install-app': 'using/first-sign-in#5-install-the-app',
  'using/on-duty': 'using/duty',
  'using/pager-problems': 'using/phone',
  'using/people': 'using/messages',
}

/**
 * The page that is served at an old address. Its script keeps the reader's anchor, unless the target has one.
 * A node allows a page's inline scripts by their hash.
 */
export function redirectPage(target: string): string {
  const url = `/manual/${target}`
  const anchor = target.includes('#') ? '' : ' + location.hash'
  return `<!doctype html>
<html lang="en-GB"><head><meta charset="utf-8"><title>This page has moved</title>
<script>location.replace('${url}'${anchor})</script></head>
<body><p>This page has moved. <a href="${url}">Open the new page.</a></p></body></html>
`
}
