/**
 * An ES5 expression that is true in a supported browser. Each feature arrived in one of the minimum versions: lookbehind in
 * Safari 16.4, `toSorted` in Firefox 115 and `color-mix` in Chrome 111.
 */
export const isSupported = `(function(){try{return RegExp('(?<=a)b').test('ab')&&!![].toSorted&&CSS.supports('color','color-mix(in srgb,red,red)')}catch(e){return false}})()`

/** Runs in the head of every page. It leaves the page, whose other scripts would fail or draw over a notice. */
export const browserScript = `if(!${isSupported})location.replace('/unsupported')`
