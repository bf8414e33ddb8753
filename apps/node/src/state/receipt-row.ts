/** channelNo, personNo, delivered, read */
export type ReceiptRow = [number, number, number, number]
