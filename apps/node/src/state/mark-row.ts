/** channelNo, personNo, delivered, read */
export type MarkRow = [number, number, number, number]
