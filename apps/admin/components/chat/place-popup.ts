interface Size {
  width: number
  height: number
}

interface Placement {
  anchor: { left: number; right: number; top: number; bottom: number }
  size: Size
  viewport: Size
  alignsRight: boolean
}

const gapPx = 4
const marginPx = 8

const clamp = (start: number, length: number, room: number) =>
  Math.max(marginPx, Math.min(start, room - length - marginPx))

/** Puts a popup below its anchor, or above it if it does not fit there, and keeps it inside the viewport. */
export function placePopup({ anchor, size, viewport, alignsRight }: Placement) {
  const fitsBelow = anchor.bottom + gapPx + size.height + marginPx <= viewport.height
  const top = fitsBelow ? anchor.bottom + gapPx : anchor.top - gapPx - size.height
  return {
    left: clamp(alignsRight ? anchor.right - size.width : anchor.left, size.width, viewport.width),
    top: clamp(top, size.height, viewport.height),
  }
}
